package chat

import "testing"

func TestCompletion(t *testing.T) {
	names := []string{"alice", "alina", "Ann Lee", "Bo", "Bo Kim", "Bo Lin", "bad\x1b", "日本人", "日曜"}
	for stem, want := range map[string]string{
		"a": "ali", "alic": "alice ", "alice": "alice ", "x": "x", "": "", "bad": "bad", "日": "日", "日本": "日本人 ",
		"A": `"Ann Lee" `, `"A`: `"Ann Lee" `, "Ann L": `"Ann Lee" `, `"ali`: `"ali`, `"alic`: "alice ",
		"B": "Bo", `"B`: `"Bo`, "Bo": "Bo", "Bo K": `"Bo Kim" `,
	} {
		if got := completeName(names, stem); got != want {
			t.Errorf("%q is completed to %q, want %q", stem, got, want)
		}
	}
	// 本 and 末 differ only in their last byte.
	if got := commonCompletion([]string{"本", "末"}, ""); got != "" {
		t.Errorf("half a character: %q", got)
	}
	if got := quotedName("Ann Lee"); got != `"Ann Lee"` {
		t.Errorf("a name with a blank is written %s", got)
	}
}

func TestCompleteCommandsNamesAndRooms(t *testing.T) {
	c, _ := newTestSession(t)
	for typed, want := range map[string]string{
		"hi @m": "hi @Mia", "/w Mia hi @a": "/w Mia hi @all", "/with bob,M": "/with bob,Mia ",
		"/sea": "/search ", "/w M": "/w Mia ", "/leave ": "/leave CHAT", "/join C": "/join CHAT", "hi @M": "hi @Mia", "M": "M",
	} {
		if got := c.complete(typed); got != want {
			t.Errorf("%q becomes %q, want %q", typed, got, want)
		}
	}
}
