package ui

import (
	"io"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// A Display shows the conversation. The caller must escape string arguments, whereas the display
// escapes each talk.Message itself.
type Display interface {
	// Note shows a status notice. Any goroutine may call it.
	Note(text string)
	// List shows the output of a command.
	List(lines []string)
	// Said shows a message that has just arrived.
	Said(m talk.Message)
	// Deleted removes a message, or reports its deletion if it cannot be removed.
	Deleted(m talk.Message)
	// Recalled shows history, oldest first.
	Recalled(room string, messages []talk.Message)
	// Earlier shows the end of a room's earlier history, if Style.Reader has any.
	Earlier(room string)
	// Found shows the results of a search.
	Found(messages []talk.Message)
	// StateOf shows the delivery state of one of the user's whispers.
	StateOf(m talk.Message)
	// Link shows the addresses of the page for guests, and the QR code of the first.
	Link(urls, code []string)
	// Progress shows the progress of transfers. An empty text means that they have finished.
	Progress(text string)
	// SetRoom sets the current room.
	SetRoom(room string)
	// Refresh is called after a series of changes.
	Refresh()
}

// NewDisplay returns the display for a screen. If out prints JSON, messages go there and notices to errs.
func NewDisplay(screen Screen, st *Style, out *console.Printer, errs io.Writer) Display {
	if out.JSON {
		return newJSONLines(out, errs, st)
	}
	if w, ok := screen.(*window); ok {
		w.seat = st.seat
		return w
	}
	return newTranscript(screen.(lineScreen), st, IsPiped(screen))
}

// PlainDisplay returns a display that prints lines for a person, for use after their screen is closed.
func PlainDisplay(out io.Writer, st *Style) Display {
	return newTranscript(&plainScreen{out: out}, st, false)
}

// NoticesOnly returns a display that omits the conversation.
func NoticesOnly(d Display) Display { return noticesOnly{d} }

type noticesOnly struct{ Display }

func (noticesOnly) Said(talk.Message)               {}
func (noticesOnly) Recalled(string, []talk.Message) {}
func (noticesOnly) StateOf(talk.Message)            {}
func (noticesOnly) Deleted(talk.Message)            {}
