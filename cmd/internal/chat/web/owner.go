package web

import (
	"errors"
	"net/http"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

var errOwnerOnly = refusal{http.StatusForbidden, "only the host can do that, in their own window"}

// ownerActions are the requests that only the host's window may make. Each may fill in the reply.
var ownerActions = map[string]func(w *Window, r request, reply *frame) error{
	"otherRooms": func(w *Window, _ request, reply *frame) error {
		for _, room := range w.controls.OtherRooms() {
			reply.Rooms = append(reply.Rooms, viewRoom(room))
		}
		return nil
	},
	"join":             (*Window).join,
	"leave":            func(w *Window, r request, _ *frame) error { return w.controls.Leave(r.Text) },
	"startGuests":      func(w *Window, _ request, _ *frame) error { return w.controls.SetGuestPage(true) },
	"stopGuests":       func(w *Window, _ request, _ *frame) error { return w.controls.SetGuestPage(false) },
	"guestLink":        (*Window).guestLink,
	"renewLink":        (*Window).renewLink,
	"kick":             (*Window).dismiss,
	"forget":           (*Window).forget,
	"autostart":        (*Window).setAutostart,
	"countExpiring":    (*Window).countExpiring,
	"keep":             (*Window).setKeep,
	"passphrases":      (*Window).showPassphrases,
	"createPassphrase": (*Window).createPassphrase,
	"enterPassphrase":  (*Window).enterPassphrase,
	"listEarlier":      (*Window).listEarlier,
	"deleteEarlier":    (*Window).deleteEarlier,
	"bringNotes":       (*Window).bringNotes,
	"dismissMove":      (*Window).dismissMove,
	"countOnlyCopies": func(w *Window, _ request, reply *frame) (err error) {
		reply.Count, err = w.controls.OnlyCopies()
		return err
	},
	"notify": func(w *Window, r request, _ *frame) error {
		room, _ := r.Conversation.room()
		return w.controls.SetNotifyLevel(room, talk.NotifyLevel(r.Text))
	},
	"dismissNotice": func(w *Window, r request, _ *frame) error {
		w.notices.remove(r.Text)
		w.Refresh()
		return nil
	},
	"quit": func(w *Window, _ request, _ *frame) error {
		w.controls.Quit()
		return nil
	},
}

// actAsOwner performs one of ownerActions.
func (c *socket) actAsOwner(r request, reply *frame) error {
	action, ok := ownerActions[r.Do]
	switch {
	case !ok:
		return errUnreadable
	case c.guest.role != roleOwner:
		return errOwnerOnly
	}
	return action(c.server.window, r, reply)
}

func (w *Window) join(r request, reply *frame) error {
	if strings.TrimSpace(r.Text) == "" {
		return errors.New("enter the name of a room")
	}
	room, err := w.controls.Join(r.Text)
	if err != nil {
		return err
	}
	reply.Rooms = []roomView{viewRoom(room)}
	return nil
}

func (w *Window) guestLink(_ request, reply *frame) error {
	page := w.controls.GuestPage()
	if page == nil {
		return ErrNoGuestPage
	}
	reply.Link = page.viewLink(page.URLs())
	return nil
}

func (w *Window) renewLink(request, *frame) error {
	return forHost(w.controls.RenewLink())
}

func (w *Window) dismiss(r request, _ *frame) error {
	if !w.server.chat.Dismiss(strings.ToLower(r.Text)) {
		return errors.New("that person is not one of your guests")
	}
	return nil
}

func (w *Window) forget(r request, _ *frame) error {
	who, err := r.Conversation.partner(w.owner.seat)
	if err != nil {
		return err
	}
	return w.server.chat.Forget(who.Address)
}

func (w *Window) setAutostart(r request, _ *frame) error {
	if err := w.controls.SetAutostart(r.Text == "on"); err != nil {
		return forHost(err)
	}
	w.Refresh()
	return nil
}

// An ownerView is the part of the presence that only the host's window gets.
type ownerView struct {
	GuestLink string                            `json:"guestLink,omitempty"` // empty while the guest page is not running
	Notices   []string                          `json:"notices,omitempty"`
	Obstacles []obstacleView                    `json:"obstacles,omitempty"`
	Autostart bool                              `json:"autostart,omitempty"`
	Levels    map[conversation]talk.NotifyLevel `json:"levels,omitempty"`

	EncryptionLock string        `json:"encryptionLock,omitempty"` // see Controls
	Histories      []historyView `json:"histories,omitempty"`
	HasNotesBehind bool          `json:"hasNotesBehind,omitempty"`
	MoveHint       string        `json:"moveHint,omitempty"`
}

func (w *Window) view() *ownerView {
	v := &ownerView{Notices: w.notices.list(), Autostart: w.controls.Autostart(), Levels: map[conversation]talk.NotifyLevel{}}
	v.EncryptionLock = w.controls.EncryptionLock()
	v.Obstacles = *w.obstacles.Load()
	v.Histories = viewHistories(w.server.chat.Earlier())
	v.HasNotesBehind = w.server.chat.HasNotesBehind()
	if w.showsHint.Load() {
		v.MoveHint = MoveHint
	}
	for room, level := range w.controls.NotifyLevels() {
		v.Levels[inRoom(room)] = level
	}
	if page := w.controls.GuestPage(); page != nil {
		v.GuestLink = page.URLs()[0]
	}
	return v
}

// A linkView is a link for another browser.
type linkView struct {
	URLs     []string `json:"urls"` // the best one first
	Code     codeView `json:"code"` // the first URL as a QR code
	Warnings []string `json:"warnings,omitempty"`
	Seconds  int      `json:"seconds,omitempty"` // until it expires
}

func (s *Server) viewLink(urls []string) *linkView {
	v := &linkView{URLs: urls, Code: viewCode(urls[0])}
	for _, warning := range s.Warnings() {
		v.Warnings = append(v.Warnings, usertext.Line(warning))
	}
	return v
}
