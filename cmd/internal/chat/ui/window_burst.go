package ui

import (
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// longDraft is the position in a draft from which keys are gathered.
	longDraft = 256
	// A burst continues while more than fastKeys bytes come within burstGap.
	burstGap = 50 * time.Millisecond
	fastKeys = 8
)

// A burst collects keys that arrive faster than a person types. Some terminals paste that way, and
// inserting each key separately takes quadratic time.
type burst struct {
	text    strings.Builder // up to one key more than a message can have
	size    int             // bytes of all keys
	checked int             // size at the last burstMsg
}

// burstMsg tells a window to check whether a burst has ended.
type burstMsg struct{}

func checkBurstLater() tea.Cmd {
	return tea.Tick(burstGap, func(time.Time) tea.Msg { return burstMsg{} })
}

// gather reports whether a key has become part of a burst.
func (m *windowModel) gather(key tea.KeyPressMsg) (gathered bool, cmd tea.Cmd) {
	b := &m.burst
	isShortDraft := b.size == 0 && m.input.Position() < longDraft
	if key.Text == "" || isShortDraft {
		return false, nil
	}
	if b.size == 0 {
		cmd = checkBurstLater()
	}
	b.size += len(key.Text)
	if b.text.Len() <= talk.MaxText {
		b.text.WriteString(key.Text)
	}
	return true, cmd
}

// checkBurst shows the gathered keys, unless they are still coming fast.
func (m *windowModel) checkBurst() tea.Cmd {
	if m.burst.size > m.burst.checked+fastKeys {
		m.burst.checked = m.burst.size
		return checkBurstLater()
	}
	m.endBurst()
	return nil
}

// endBurst inserts the collected keys. If they are too long, it also clears the draft, which contains the
// start of the paste.
func (m *windowModel) endBurst() {
	if m.burst.size > 0 && !m.input.paste(m.burst.text.String()) {
		m.conversation.toEnd()
		m.feed.Note(pasteRefusal(len(m.input.take()) + m.burst.size))
	}
	m.burst = burst{}
}
