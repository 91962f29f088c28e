package web

import (
	"context"
	"maps"
	"net"
	"net/http"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// A role determines what a browser may do.
type role string

const (
	roleGuest  role = "guest"
	roleDevice role = "device" // a linked device of the host, which only chats
	roleOwner  role = "owner"  // the host's own window
)

// A login is the seat of one browser.
type login struct {
	*guest
	device string          // the ID of the browser; empty in the host's window
	access context.Context // canceled when the browser loses the seat
}

// loginOf returns the login of the browser that has sent a request, and reports whether it has one.
func (s *Server) loginOf(r *http.Request) (login, bool) {
	if s.window != nil {
		return login{guest: s.window.owner, access: context.Background()}, true // the guard has checked the key
	}
	id := s.passOf(r).deviceID()
	seat, access := s.chat.SeatOfDevice(id)
	if seat == nil {
		return login{}, false
	}
	return login{guest: s.guestOn(seat), device: id, access: access}, true
}

// guestOn returns the state that all browsers on a seat share.
func (s *Server) guestOn(seat *talk.Seat) *guest {
	id := seat.Self().Guest
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.guests[id]; g != nil && g.watched == seat {
		return g
	}
	maps.DeleteFunc(s.guests, func(id string, g *guest) bool {
		_, isSeated := s.chat.Guest(id)
		return !isSeated && g.role == roleGuest
	})
	g := newGuest(seat)
	if id == "" {
		g.role = roleDevice
		g.seat = s.chat.DeviceSeat()
		g.reader = g.seat
	}
	s.guests[id] = g
	return g
}

// loggedIn wraps a handler so that only browsers with a seat reach it, and sends its error as the response.
func (s *Server) loggedIn(serve func(http.ResponseWriter, *http.Request, login) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		l, ok := s.loginOf(r)
		if !ok {
			s.refuse(w, refusal{http.StatusForbidden, "you are not a guest of this chat: open its link and pick a name"})
			return
		}
		if err := serve(w, r, l); err != nil {
			s.refuse(w, err)
		}
	}
}

// seated is like loggedIn, and aborts the request if the browser loses its seat.
func (s *Server) seated(serve func(http.ResponseWriter, *http.Request, *guest) error) http.HandlerFunc {
	return s.loggedIn(func(w http.ResponseWriter, r *http.Request, l login) error {
		ctx, cancel := context.WithCancel(r.Context())
		defer cancel()
		stop := context.AfterFunc(l.access, func() {
			cancel()
			// Only closing the connection interrupts a handler that is reading or writing.
			if conn, ok := ctx.Value(connKey{}).(net.Conn); ok {
				conn.Close()
			}
		})
		defer stop()
		return serve(w, r.WithContext(ctx), l.guest)
	})
}

// connKey is the context key of a request's connection.
type connKey struct{}

func withConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, conn)
}
