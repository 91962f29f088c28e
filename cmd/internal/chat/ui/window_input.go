package ui

import (
	"strings"

	"charm.land/bubbles/v2/textinput"
	tea "charm.land/bubbletea/v2"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// maxTyped limits the input history.
const maxTyped = 200

// An inputLine is where the user of a window writes a draft.
type inputLine struct {
	textinput.Model
	typed   []string
	recall  int    // index in typed; len(typed) for the draft that is being written
	writing string // that draft, while another is recalled
}

func newInputLine() inputLine {
	l := inputLine{Model: textinput.New()}
	l.SetVirtualCursor(false)
	l.KeyMap.Paste.SetEnabled(false) // the terminal pastes, and its text is checked
	styles := l.Styles()
	styles.Focused = textinput.StyleState{}
	l.SetStyles(styles)
	l.Focus()
	return l
}

func (l *inputLine) edit(key tea.KeyPressMsg) { l.Model, _ = l.Update(key) }

// paste inserts text, and reports whether it fits into a message.
func (l *inputLine) paste(text string) bool {
	if len(fromDraft.Replace(l.Value()))+len(text) > talk.MaxText {
		return false
	}
	l.insert(draftOf(text))
	return true
}

func (l *inputLine) insert(draft string) { l.Model, _ = l.Update(tea.PasteMsg{Content: draft}) }

func (l *inputLine) set(draft string) {
	l.SetValue(draft)
	l.CursorEnd()
}

// take empties the line, and returns its draft.
func (l *inputLine) take() string {
	draft := l.Value()
	l.Reset()
	isRepeated := len(l.typed) > 0 && l.typed[len(l.typed)-1] == draft
	if strings.TrimSpace(draft) != "" && !isRepeated {
		l.typed = append(l.typed[max(0, len(l.typed)+1-maxTyped):], draft)
	}
	l.recall = len(l.typed)
	return draft
}

// recallLine shows an earlier or later line that the user has typed. step is -1 or 1.
func (l *inputLine) recallLine(step int) {
	if l.recall == len(l.typed) {
		l.writing = l.Value()
	}
	l.recall = min(max(0, l.recall+step), len(l.typed))
	if l.recall == len(l.typed) {
		l.set(l.writing)
		return
	}
	l.set(l.typed[l.recall])
}
