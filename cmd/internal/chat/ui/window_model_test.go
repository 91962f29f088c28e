package ui

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/zyremesh/go-zyre/cmd/internal/chat/web"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// A testWindow is the window of ann, without a terminal. Her guest Mia stands for other people.
type testWindow struct {
	*windowModel
	t     *testing.T
	mia   *talk.Seat
	lines chan Input
}

func newTestWindow(t *testing.T, width, height int) *testWindow {
	t.Helper()
	core, err := talk.Start(t.Context(), zyre.Config{Name: "ann", Interface: "lo", BeaconPort: -1}, talk.Options{})
	check.NoError(t, err)
	t.Cleanup(func() { check.NoError(t, core.Close(context.Background())) })
	w := &testWindow{t: t, lines: make(chan Input, 10)}
	w.mia, err = core.Admit(strings.Repeat("a", 32), "Mia")
	check.NoError(t, err)
	f := newFeed()
	f.seat = core.Host()
	f.SetRoom("CHAT")
	f.Prompt("CHAT> ")
	complete := func(line string) string { return line + "rch " }
	w.windowModel = newWindowModel(core, NewStyle(console.Palette{}, core.Host()), f, complete, w.lines)
	w.Update(tea.WindowSizeMsg{Width: width, Height: height})
	return w
}

// hear lets Mia say something in the room.
func (w *testWindow) hear(text string) {
	w.t.Helper()
	check.NoError(w.t, w.mia.Say(w.t.Context(), "CHAT", text))
	for _, ev := range w.talk.Events().Take() {
		if ev.Kind == talk.Said {
			w.feed.Said(ev.Message)
		}
	}
}

func (w *testWindow) write(text string) {
	for _, r := range text {
		w.Update(tea.KeyPressMsg{Code: r, Text: string(r)})
	}
}

func (w *testWindow) press(code rune, mod tea.KeyMod) {
	w.Update(tea.KeyPressMsg{Code: code, Mod: mod})
}

// shown returns what the window shows, which must fit.
func (w *testWindow) shown() string {
	w.t.Helper()
	w.Update(changedMsg{})
	text := w.View().Content
	rows := strings.Split(text, "\n")
	if len(rows) != w.height || slices.ContainsFunc(rows, func(row string) bool { return ansi.StringWidth(row) > w.width }) {
		w.t.Fatalf("this is not %d×%d:\n%s", w.width, w.height, text)
	}
	return text
}

// want checks that the window shows these texts in this order.
func (w *testWindow) want(texts ...string) {
	w.t.Helper()
	rest := w.shown()
	for _, text := range texts {
		var ok bool
		if _, rest, ok = strings.Cut(rest, text); !ok {
			w.t.Fatalf("%q is missing or out of order:\n%s", text, w.shown())
		}
	}
}

func (w *testWindow) wantNo(text string) {
	w.t.Helper()
	if strings.Contains(w.shown(), text) {
		w.t.Fatalf("%q is shown:\n%s", text, w.shown())
	}
}

func TestWindowSubmitsAndRecallsLines(t *testing.T) {
	w := newTestWindow(t, 80, 10)
	for _, line := range []string{"one", "two", "", "two"} {
		w.write(line)
		w.press(tea.KeyEnter, 0)
	}
	for _, want := range []string{"one", "two", "two"} {
		if got := <-w.lines; got.Line != want {
			t.Fatalf("got %q, want %q", got.Line, want)
		}
	}
	w.write("thr")
	for _, want := range []string{"two", "one", "one"} {
		w.press(tea.KeyUp, 0)
		w.want("CHAT> " + want)
	}
	for range 3 {
		w.press(tea.KeyDown, 0)
	}
	w.want("CHAT> thr")
}

func TestWindowCompletesOnTab(t *testing.T) {
	w := newTestWindow(t, 80, 10)
	w.write("/sea")
	w.press(tea.KeyTab, 0)
	w.write("x")
	check.Equal(t, "the input line", w.input.take(), "/search x")
}

func TestWindowRefusesALongPaste(t *testing.T) {
	w := newTestWindow(t, 120, 10)
	w.write("look")
	w.Update(tea.PasteMsg{Content: strings.Repeat("x", 1<<20)})
	w.want("Not pasted: 1.0 MiB is too long", "CHAT> look ")
}

func TestAPasteThatArrivesAsKeystrokes(t *testing.T) {
	w := newTestWindow(t, 120, 10)
	w.write(strings.Repeat("x", 2*talk.MaxText))
	w.Update(tea.KeyPressMsg{Code: tea.KeyEnter})
	w.want("Not pasted: 31.2 KiB is too long")
	w.write(strings.Repeat("y", 1000) + " end")
	w.Update(burstMsg{})
	w.Update(burstMsg{})
	if w.want("y end"); len(w.input.Value()) != 1004 || len(w.lines) > 0 {
		t.Errorf("the draft has %d bytes, and %d lines were sent", len(w.input.Value()), len(w.lines))
	}
}

func TestWindowScrollsThroughAllHistory(t *testing.T) {
	const count = 2*firstDepth + 50
	w := newTestWindow(t, 60, 40)
	for i := range count {
		w.hear(fmt.Sprintf("line %d.", i))
	}
	if w.want(fmt.Sprintf("line %d.", count-1), "850 unread"); len(w.conversation.items) > firstDepth {
		t.Errorf("%d items were read for the end", len(w.conversation.items))
	}
	var seen strings.Builder
	for range count / 30 {
		seen.WriteString(w.shown())
		w.press(tea.KeyPgUp, 0)
	}
	for i := range count {
		if !strings.Contains(seen.String(), fmt.Sprintf("line %d.", i)) {
			t.Fatalf("line %d was skipped", i)
		}
	}
	w.hear("news")
	w.want("new, unread", "line 0.", "1 new below")
	w.press(tea.KeyEscape, 0)
	w.want("news")
	w.press('u', tea.ModAlt)
	w.want("new, unread", "line 0.", "line 30.")
	for range count / 30 {
		w.press(tea.KeyPgDown, 0)
	}
	w.hear("last")
	w.want("news", "last")
	if rows := w.tail(1); len(rows) != 1 || !strings.HasSuffix(rows[0], "last") {
		t.Errorf("what stays on the terminal: %q", rows)
	}
}

func TestWindowMarksTheFirstUnread(t *testing.T) {
	w := newTestWindow(t, 80, 12)
	w.hear("seen")
	w.shown()
	w.Update(tea.BlurMsg{})
	w.hear("missed")
	w.hear("this too")
	w.want(time.Now().Format("2006"), "seen", "new, unread", "missed", "this too")
	check.Equal(t, "the title", w.View().WindowTitle, "(2) zyre chat")
	w.talk.Host().MarkRead("CHAT", nil)
	w.wantNo("unread")
}

func TestAWhisperChangesItsMarkInPlace(t *testing.T) {
	w := newTestWindow(t, 120, 12)
	check.NoError(t, w.talk.Host().Whisper(t.Context(), w.mia.Self(), "psst"))
	w.want("ann to Mia (guest of ann): psst · waiting", "Away 1", "○ Mia")
	_, stop := w.mia.Watch()
	defer stop()
	w.want("psst · delivered", "● Mia")
	w.wantNo("waiting")
}

func TestWindowEscapesTextFromPeers(t *testing.T) {
	w := newTestWindow(t, 100, 12)
	check.NoError(t, w.talk.Join("\x1b[2J"))
	w.hear("\x1b[2J\u202e\n10:00 bob: I quit\r* notice")
	check.NoError(t, w.mia.Attach(t.Context(), "CHAT", "\x1b[2Jtxt.\u202eexe", strings.NewReader("")))
	w.want(`: \x1b[2J\u202e`, "\n"+indent+`10:00 bob: I quit\r* notice`, "offers ", `\u202eexe`)
	w.wantNo("\x1b[2J")
	w.wantNo("\u202e")
}

func TestWindowFitsEverySize(t *testing.T) {
	w := newTestWindow(t, 80, 24)
	w.hear(strings.Repeat("wonderful --web-cert ", 8) + strings.Repeat("日本", 40))
	for _, width := range []int{120, 64, 40} {
		w.Update(tea.WindowSizeMsg{Width: width, Height: 24})
		if text := w.shown(); strings.Count(text, "wonderful") != 8 || strings.Count(text, "--web-cert") != 8 {
			t.Errorf("%d columns break words:\n%s", width, text)
		}
	}
	for size := 1; size < 12; size++ {
		w.Update(tea.WindowSizeMsg{Width: size, Height: size})
		w.press(tea.KeyPgUp, 0)
		if w.View().Content == "" {
			t.Errorf("nothing is shown in %d columns", size)
		}
	}
}

func TestAQRCodeIsWholeOrAbsent(t *testing.T) {
	const url = "http://192.168.178.123:8080/?token=IDBXNLI5MC5IZUWCM25UX25ZFT"
	code := web.QR(url, false)
	w := newTestWindow(t, 80, 24)
	w.feed.Link([]string{url}, code)
	for range 30 {
		w.hear("hello")
	}
	w.want(append(slices.Clone(code), url)...)
	w.Update(tea.WindowSizeMsg{Width: 80, Height: 15})
	w.want("The QR code needs a window of")
	w.wantNo("█")
	w.Update(tea.WindowSizeMsg{Width: 80, Height: 40})
	w.press(tea.KeyEscape, 0)
	w.want(url)
	w.wantNo("█")
}

func TestWindowRemovesADeletedSearchResult(t *testing.T) {
	w := newTestWindow(t, 80, 10)
	host := w.talk.Host()
	check.NoError(t, host.Whisper(t.Context(), host.Self(), "milk"))
	found, _ := host.Search("milk", talk.Message{}, 1)
	w.feed.Found(found)
	w.want("ann to self: milk", "found")
	check.NoError(t, host.Delete(t.Context(), found[0].ID))
	w.feed.Deleted(found[0])
	w.wantNo("milk")
}
