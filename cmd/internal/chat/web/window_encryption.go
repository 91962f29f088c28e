package web

import (
	"crypto/rand"
	"errors"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// The warnings about a passphrase that the host has entered. None is an error, because the colleagues
// may already be using that passphrase.
const (
	mistypedWarning = "This looks like a generated passphrase with a typo. Those have five groups of five characters and " +
		"one more at the end, joined by hyphens. They use lowercase letters and the digits 2 to 7."
	weakWarning  = "This passphrase may be easy to guess. Use it only to join people who already have it; otherwise, create one."
	reuseWarning = "Everybody who ever had this passphrase can then read along, including people who have left. " +
		"They get the history of its rooms and what you write from now on, and the whispers that were queued there are sent. " +
		"You do not need it to read your earlier history."
)

// maxDatedPassphrases limits the time that showPassphrases takes.
const maxDatedPassphrases = 20

// A passphraseView is an earlier passphrase.
type passphraseView struct {
	Text    string `json:"text"`
	LastUse int64  `json:"lastUse,omitempty"` // Unix milliseconds
}

// showPassphrases returns the passphrases only on request, so that they are not part of every presence.
func (w *Window) showPassphrases(_ request, reply *frame) error {
	current, earlier := w.controls.Passphrases()
	reply.Passphrase = current
	for i, text := range earlier {
		v := passphraseView{Text: text}
		if i < maxDatedPassphrases {
			v.LastUse = max(0, w.controls.LastUse(text).UnixMilli())
		}
		reply.Earlier = append(reply.Earlier, v)
	}
	return nil
}

func (w *Window) createPassphrase(request, *frame) error {
	return forHost(w.controls.SetPassphrase(textfile.NewPassphrase(rand.Text())))
}

// enterPassphrase switches to a passphrase, unless it has a warning that the host has not confirmed.
func (w *Window) enterPassphrase(r request, reply *frame) error {
	passphrase := textfile.Passphrase(r.Text)
	_, earlier := w.controls.Passphrases()
	switch {
	case !r.Confirmed && slices.Contains(earlier, passphrase):
		reply.Warning = reuseWarning
	case passphrase == "":
		return errors.New("enter a passphrase")
	case !r.Confirmed && textfile.LooksMistyped(passphrase):
		reply.Warning = mistypedWarning
	case !r.Confirmed && textfile.IsWeak(passphrase):
		reply.Warning = weakWarning
	default:
		return forHost(w.controls.SetPassphrase(passphrase))
	}
	return nil
}

// forHost returns an error that keeps its paths, which only guests may not see.
func forHost(err error) error {
	if err == nil {
		return nil
	}
	return refusal{http.StatusUnprocessableEntity, err.Error()}
}

// A Handover passes the open tabs of a window to the chat that replaces it in the same process. It keeps the
// port open meanwhile, because another local user could otherwise take it, and receive the tabs' keys.
type Handover struct {
	listener *net.TCPListener
	keys     windowKeys
}

// HandOver prepares Close for a switch to another mesh. The caller must close the result, unless it has
// started another window with it.
func (w *Window) HandOver() *Handover {
	w.server.AnnounceSwitch()
	return &Handover{listener: w.listener, keys: w.keys}
}

// Close releases the port. It does nothing if h is nil, or the next window has closed the port.
func (h *Handover) Close() {
	if h != nil {
		_ = h.listener.Close() // fails only if it is closed
	}
}

// AnnounceSwitch makes Close tell the pages that the chat continues in another mesh.
func (s *Server) AnnounceSwitch() { s.isSwitching.Store(true) }

// A windowListener stays open if its server closes for a Handover.
type windowListener struct {
	*net.TCPListener
	server *Server
}

func (l windowListener) Close() error {
	if l.server.isSwitching.Load() {
		return l.SetDeadline(time.Unix(1, 0)) // interrupts Accept
	}
	return l.TCPListener.Close()
}
