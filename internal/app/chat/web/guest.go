package web

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
)

const (
	maxKeys    = 500 // idempotency keys that are remembered per guest
	maxKeySize = 64  // bytes
)

// A guest is a seat together with the rate limits that all its pages share.
type guest struct {
	seat  *talk.Seat
	pages chan struct{} // has a value for each open page

	renames, messages, newPages, queries, searches, fetches, uploads, volume *rate.Limiter

	files, archives *rate.Limiter
	transfers       transfers

	mu      sync.Mutex
	sending map[string]bool // keys of messages in progress
	sent    []string        // keys of the latest sent messages
}

func newGuest(seat *talk.Seat) *guest {
	return &guest{
		seat: seat, pages: make(chan struct{}, maxPages), sending: map[string]bool{},
		renames: renameRate.limiter(), messages: messageRate.limiter(), newPages: pageRate.limiter(),
		queries: queryRate.limiter(), searches: searchRate.limiter(), fetches: fetchRate.limiter(),
		uploads: uploadRate.limiter(), volume: volumeRate.limiter(),
		files: fileRate.limiter(), archives: archiveRate.limiter(), transfers: transfers{byKey: map[string]*transfer{}},
	}
}

// guestOf returns the guest who has sent a request, or nil.
func (s *Server) guestOf(r *http.Request) *guest {
	id := s.passOf(r).guestID()
	seat, ok := s.chat.Guest(id)
	if !ok {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if g := s.guests[id]; g != nil && g.seat == seat {
		return g
	}
	maps.DeleteFunc(s.guests, func(id string, _ *guest) bool {
		_, isSeated := s.chat.Guest(id)
		return !isSeated
	})
	s.guests[id] = newGuest(seat)
	return s.guests[id]
}

// seated wraps a handler so that only guests with a seat reach it, and sends its error as the response.
func (s *Server) seated(serve func(http.ResponseWriter, *http.Request, *guest) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		g := s.guestOf(r)
		if g == nil {
			s.refuse(w, refusal{http.StatusForbidden, "you are not a guest of this chat: open its link and pick a name"})
			return
		}
		if err := serve(w, r, g); err != nil {
			s.refuse(w, err)
		}
	}
}

// serveSeat tells a browser whose chat this is, and whether it has a seat.
func (s *Server) serveSeat(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(seatView{ // the page asks again if this is lost
		Guest:  s.passOf(r).guestID(),
		Seated: s.guestOf(r) != nil,
		Host:   safetext.Line(s.chat.Host().Self().Name),
	})
}

// serveJoin gives a browser a seat, unless it has one.
func (s *Server) serveJoin(w http.ResponseWriter, r *http.Request) {
	if err := s.join(r); err != nil {
		s.refuse(w, err)
		return
	}
	s.setPass(w, pass{secret: s.passOf(r).secret}) // without the stamp, a dismissed guest needs the link again
	s.serveSeat(w, r)
}

func (s *Server) join(r *http.Request) error {
	var form struct {
		Name string `json:"name"`
	}
	switch {
	case s.guestOf(r) != nil:
		return nil
	case json.NewDecoder(io.LimitReader(r.Body, maxRequest)).Decode(&form) != nil:
		return errUnreadable
	case !s.joins.Allow():
		return retryLater("too many people are joining: try again in a few seconds")
	}
	_, err := s.chat.Admit(s.passOf(r).guestID(), form.Name)
	if err != nil && s.hasAbsentGuest(form.Name) {
		return fmt.Errorf("%w. If that guest was you, the host can free the name with /kick", err)
	}
	return err
}

// hasAbsentGuest reports whether an offline guest of this chat has a name.
func (s *Server) hasAbsentGuest(name string) bool {
	return slices.ContainsFunc(s.chat.Host().People(), func(p talk.Person) bool {
		isOwnGuest := p.Guest != "" && p.Node == s.chat.Node().ID()
		return isOwnGuest && !p.Here && strings.EqualFold(p.Name, strings.TrimSpace(name))
	})
}

// once calls send, unless a message with the same key was already sent. A page retries until it gets a
// response, so an earlier attempt may still be in progress.
func (g *guest) once(key string, send func() error) error {
	if key == "" || len(key) > maxKeySize {
		return errUnreadable
	}
	g.mu.Lock()
	isSent := slices.Contains(g.sent, key)
	isSending := g.sending[key]
	if !isSent {
		g.sending[key] = true
	}
	g.mu.Unlock()
	switch {
	case isSent:
		return nil
	case isSending:
		return retryLater("the message is still being sent")
	}
	err := send()
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.sending, key)
	if err == nil {
		g.sent = append(g.sent[max(0, len(g.sent)+1-maxKeys):], key)
	}
	return err
}

// say sends a text to a conversation.
func (g *guest) say(ctx context.Context, to conversation, text string) error {
	if !g.messages.Allow() {
		return retryLater("you are sending too fast, so this message is delayed")
	}
	if room, ok := to.room(); ok {
		return g.seat.Say(ctx, room, text)
	}
	who, err := to.partner(g.seat)
	if err != nil {
		return err
	}
	return g.seat.Whisper(ctx, who, text)
}

func (g *guest) rename(name string) error {
	if !g.renames.Allow() {
		return refusal{http.StatusForbidden, "you have tried too many names: wait a minute"}
	}
	return g.seat.Rename(name)
}
