package ui

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// indent precedes the continuation lines of a message.
	indent = "        "
	// readContext is how many messages before the first unread one a prompt shows.
	readContext = 20
	// minProgressInterval is the minimum interval between two progress lines.
	minProgressInterval = 2 * time.Second
)

// A transcript is a display that can only add lines.
type transcript struct {
	screen  lineScreen
	style   *Style
	isPiped bool   // the lines are for a script, and live ones have no time
	bullet  string // the prefix of each notice

	room         string
	shown        recentMap[string, bool] // by message ID
	day          time.Time               // when the last timestamped message was sent, to detect a new day
	lastProgress time.Time
}

func newTranscript(scr lineScreen, st *Style, isPiped bool) *transcript {
	return &transcript{screen: scr, style: st, isPiped: isPiped, bullet: st.Faint("* ")}
}

func (t *transcript) Note(text string)    { t.List([]string{text}) }
func (t *transcript) SetRoom(room string) { t.room = room }
func (t *transcript) Refresh()            {}

func (t *transcript) List(lines []string) {
	for _, line := range lines {
		t.screen.print(t.bullet + line)
	}
}

// isNew reports whether a message has not been shown, and notes that it is shown now.
func (t *transcript) isNew(m talk.Message) bool {
	_, wasShown := t.shown.get(m.ID)
	t.shown.put(m.ID, true)
	return !wasShown
}

// repeats reports whether a line about a file is left out, because one line stands for its whole batch.
// Scripts get every line.
func (t *transcript) repeats(what string, m talk.Message) bool {
	if t.isPiped || !IsCollapsed(m) {
		return false
	}
	_, wasShown := t.shown.get(what + m.Batch.ID)
	t.shown.put(what+m.Batch.ID, true)
	return wasShown
}

func (t *transcript) Said(m talk.Message) {
	t.isNew(m)
	switch {
	case m.Own && !m.IsNote(): // the line that the user typed is still on the screen
	case t.repeats("offer", m):
	case !t.isPiped:
		t.screen.print(t.timed(m)...)
	case m.Plain || !strings.Contains(m.Text, "\n"):
		m.Text = console.Escape(m.Text) // scripts get each frame of other programs on one line
		fallthrough
	default:
		t.screen.print(t.lines("", t.style.individually(m))...)
	}
}

func (t *transcript) Deleted(m talk.Message) {
	if _, wasShown := t.shown.get(m.ID); wasShown && !t.repeats("deleted", m) {
		t.Note(fmt.Sprintf("The message of %s at %s was deleted.", t.style.Who(m.From), m.Time.Format(time.TimeOnly)))
	}
}

func (t *transcript) Recalled(room string, messages []talk.Message) {
	if t.isPiped && room == talk.Whispers {
		return
	}
	messages = slices.DeleteFunc(slices.Clone(messages), func(m talk.Message) bool { return !t.isNew(m) || t.repeats("offer", m) })
	if t.isPiped {
		t.Found(messages)
		return
	}
	firstUnread := slices.IndexFunc(messages, func(m talk.Message) bool { return m.Unread })
	if firstUnread < 0 {
		firstUnread = len(messages)
	}
	first := max(0, firstUnread-readContext)
	if first > 0 {
		t.Note(fmt.Sprintf("Earlier history (%s) is not shown. Use /search to find it.", console.Count(first, "message")))
	}
	var lines []string
	for i := first; i < len(messages); i++ {
		if i == firstUnread {
			lines = append(lines, t.style.unreadLine())
		}
		lines = append(lines, t.timed(messages[i])...)
	}
	if len(lines) > 0 {
		t.screen.print(lines...)
	}
}

func (t *transcript) Earlier(room string) {
	messages := t.style.Reader.Before(room, 0, readContext)
	var lines []string
	for _, m := range messages {
		lines = append(lines, t.timed(t.style.individually(m))...)
	}
	if len(lines) > 0 {
		t.screen.print(append(lines, t.style.earlierLine())...)
	}
}

func (t *transcript) Found(messages []talk.Message) {
	for _, m := range messages {
		t.screen.print(t.lines(t.style.Faint(m.Time.Format(DateAndTime)+earlierMark(m))+" ", t.style.individually(m))...)
	}
}

// timed returns the lines of a message with its time, after a day line if the day has changed.
func (t *transcript) timed(m talk.Message) (lines []string) {
	if !isSameDay(t.day, m.Time) {
		t.day = m.Time
		lines = append(lines, t.style.dayLine(m.Time))
	}
	return append(lines, t.lines(t.style.stamp(m, timeOfDay)+" ", m)...)
}

func (t *transcript) lines(stamp string, m talk.Message) []string {
	lines := t.style.message(m, t.room)
	lines[0] = stamp + lines[0]
	for i := 1; i < len(lines); i++ {
		lines[i] = indent + lines[i]
	}
	if m.State != "" {
		lines[len(lines)-1] += " · " + t.style.state(m)
	}
	return lines
}

func (t *transcript) StateOf(m talk.Message) {
	if m.State == talk.Delivered && t.style.seat.BatchState(m).State != m.State {
		return // the notice names no file, so it would seem to cover the whole batch
	}
	if t.repeats(string(m.State), m) {
		return
	}
	t.Note(fmt.Sprintf("Your whisper at %s to %s: %s", m.Time.Format(time.TimeOnly), t.style.recipients(m), t.style.state(m)))
}

func (t *transcript) Link(urls, code []string) {
	t.screen.print(code...)
	t.Note("Guests can scan the code, or open " + console.Escape(urls[0]))
	for _, url := range urls[1:] {
		t.Note("or " + console.Escape(url))
	}
}

func (t *transcript) Progress(text string) {
	if text != "" && time.Since(t.lastProgress) >= minProgressInterval {
		t.lastProgress = time.Now()
		t.Note(text)
	}
}
