package chat

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/ui"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestCutNames(t *testing.T) {
	for in, want := range map[string]string{
		"ann,bob hi, all": `["ann" "bob"] hi, all`, `"Lee, Ann", bob  "hi"`: `["Lee, Ann" "bob"] "hi"`, "ann": `["ann"] `,
		"": "[] ", "ann,": "[] ", "ann,,bob hi": "[] ", `ann,"bob hi`: "[] ",
	} {
		if names, rest, _ := cutNames(in); fmt.Sprintf("%q %s", names, rest) != want {
			t.Errorf("%q gives %q and %q, want %s", in, names, rest, want)
		}
	}
}

func TestPrivateCommands(t *testing.T) {
	c, out := newTestSession(t)
	defer close(c.ended)
	tom, err := c.talk.Admit(strings.Repeat("b", 32), "Lee, Tom")
	check.NoError(t, err)
	check.NoError(t, tom.Say(t.Context(), "CHAT", "spam"))
	wantOutputs(t, c, out, [][2]string{
		{`/with mia,"Lee, Tom",ann hi`, "to Lee, Tom (guest of ann), Mia (guest of ann): waiting"},
		{"/with mia,mia hi", "to Mia (guest of ann): waiting"},
		{"/with mia,zoe hi", `no online or offline user is named "zoe"`},
		{"/with mia,zoe", "use /with"},
		{"/note buy milk", "ann to self: buy milk"},
		{"/delete", "ann has no message in this room"},
		{"/delete ann", "Nothing was deleted"},
		{"/delete spam", "Nothing was deleted"},
		{"/delete hi", "not signed, because this chat runs as a script: use --state"},
		{"/delete MILK", "Deleted the note"},
		{"/search milk", "Found 0"},
		{"/deletefrom mia spam", "Nothing was deleted"},
		{`/deletefrom "lee, tom"`, "not signed"},
		{"/forget mia", "no longer listed"},
	})
}

func TestDeleteChoosesTheIntendedMessage(t *testing.T) {
	c, out := newTestSessionWith(t, talk.Options{AlwaysSign: true})
	defer close(c.ended)
	wantOutputs(t, c, out, [][2]string{
		{"/note the cat!", "cat"},
		{"/w mia vacation approved", "waiting"},
		{"/delete cat", "Deleted the note to self ("},
		{"/delete cat", "Deleted 1 message to Mia"},
		{"keep this agenda", ""},
		{"/w mia oops", "waiting"},
		{"/delete", "Deleted 1 message to Mia"},
		{"/delete", "Deleted 1 message in CHAT ("},
	})
}

func TestBareDeleteRefusesToGuess(t *testing.T) {
	c, out := newTestSessionWith(t, talk.Options{AlwaysSign: true})
	defer close(c.ended)
	tom, err := c.talk.Admit(strings.Repeat("b", 32), "Tom")
	check.NoError(t, err)
	_, stop := tom.Watch() // whispers to him are delivered
	defer stop()
	wantOutputs(t, c, out, [][2]string{
		{"the door code is 4711", ""},
		{"/w tom meant for somebody else, " + strings.Repeat("é", 50), ""},
		{"/delete", "enter: /delete meant for somebody\n"},
		{"/delete", "“the door code is 4711”, enter: /delete the door code\n"},
		{"/delete meant for somebody", "“meant for somebody else, " + strings.Repeat("é", 15) + "…”."},
		{"/note the door code is wrong", ""},
	})
	inRoom := c.seat.Messages("CHAT", 1)[0].Reference()
	wantOutputs(t, c, out, [][2]string{
		{"/delete", "enter: /delete " + inRoom + "\n"}, // its words would select the note
		{"/delete " + inRoom, "“the door code is 4711”."},
		{"newest", ""},
		{"/delete", "“newest”."},
	})

	check.NoError(t, tom.Say(t.Context(), "CHAT", "spam"))
	check.NoError(t, tom.Whisper(t.Context(), c.seat.Self(), "more spam"))
	inRoom = c.seat.Messages("CHAT", 1)[0].Reference()
	wantOutputs(t, c, out, [][2]string{
		{"/deletefrom tom", `enter: /deletefrom "Tom" ` + inRoom},
		{`/deletefrom "Tom" ` + inRoom, "Deleted 1 message in CHAT"},
	})
}

// wantOutputs enters the line of each step, and checks a part of its output.
func wantOutputs(t *testing.T, c *Session, out *strings.Builder, steps [][2]string) {
	t.Helper()
	for _, step := range steps {
		out.Reset()
		for c.runLine(t.Context(), ui.Input{Line: step[0]}); c.busy; {
			c.step(t.Context(), nil)
		}
		if !strings.Contains(out.String(), step[1]) {
			t.Errorf("%s prints %q, want %q", step[0], out, step[1])
		}
	}
}
