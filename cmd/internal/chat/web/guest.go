package web

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"

	"golang.org/x/time/rate"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	maxKeys    = 500 // idempotency keys that are remembered per guest
	maxKeySize = 64  // bytes
)

// A guest is a seat together with the rate limits that all its pages share. The seat may be the host's.
type guest struct {
	role          role
	seat          *talk.Seat  // sends and reads
	reader        talk.Reader // seat, except in the host's own window, which also reads the earlier histories
	watched       *talk.Seat  // has the events; differs from seat only for the host's linked devices
	deviceChanges *rate.Limiter

	pages, refusedPages, announcing slots

	renames, messages, newPages, queries, searches, fetches, uploads, volume *rate.Limiter

	files, archives *rate.Limiter
	transfers       transfers

	mu      sync.Mutex
	sending map[string]bool // keys of messages in progress
	sent    []string        // keys of the latest sent messages
	started []*talk.Party   // the latest results of startParty
	silent  []*socket       // the pages that cannot notify the user
}

func newGuest(seat *talk.Seat) *guest {
	return &guest{
		role: roleGuest, watched: seat, deviceChanges: deviceRate.limiter(),
		seat: seat, reader: seat, sending: map[string]bool{},
		pages: make(slots, maxPages), refusedPages: make(slots, maxRefusedPages), announcing: make(slots, maxAnnouncing),
		renames: renameRate.limiter(), messages: messageRate.limiter(), newPages: pageRate.limiter(),
		queries: queryRate.limiter(), searches: searchRate.limiter(), fetches: fetchRate.limiter(),
		uploads: uploadRate.limiter(), volume: volumeRate.limiter(),
		files: fileRate.limiter(), archives: archiveRate.limiter(), transfers: transfers{byKey: map[string]*transfer{}},
	}
}

// serveSeat tells a browser whose chat this is, whether it has a seat, and whether it was offered one.
func (s *Server) serveSeat(w http.ResponseWriter, r *http.Request) {
	p := s.passOf(r)
	l, isSeated := s.loginOf(r)
	v := seatView{Guest: p.deviceID(), Host: usertext.Line(s.chat.Host().Self().Name)}
	if isSeated {
		v = s.viewSeat(l.guest)
	}
	if link, ok := s.tickets.find(openedBy(p)); ok {
		if !isSeated || link.seat != l.watched {
			v.Offer = usertext.Line(link.seat.Self().Name)
		}
	}
	writeJSON(w, v)
}

func (s *Server) viewSeat(g *guest) seatView {
	v := seatView{Guest: g.seat.StorageID(), Seated: true, Role: g.role, Host: usertext.Line(s.chat.Host().Self().Name)}
	if g.role == roleOwner {
		v.DraftsFrom = s.window.draftsFrom
	}
	return v
}

func writeJSON(w http.ResponseWriter, v any) {
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(v) // the page reports a broken connection
}

// serveJoin gives a browser a seat, unless it has one.
func (s *Server) serveJoin(w http.ResponseWriter, r *http.Request) {
	if _, isSeated := s.loginOf(r); !isSeated {
		if err := s.join(r); err != nil {
			s.refuse(w, err)
			return
		}
		s.setPass(w, pass{secret: s.passOf(r).secret}) // without the stamp, a dismissed guest needs the link again
	}
	s.serveSeat(w, r)
}

func (s *Server) join(r *http.Request) error {
	var form struct {
		Name string `json:"name"`
	}
	p := s.passOf(r)
	switch {
	case !s.isInvited(p):
		return refusal{http.StatusForbidden, "this link does not admit new guests: ask the host for the guest link"}
	case json.NewDecoder(io.LimitReader(r.Body, maxRequest)).Decode(&form) != nil:
		return errUnreadable
	case !s.joins.Allow():
		return retryLater("too many people are joining: try again in a few seconds")
	}
	if _, err := s.chat.Admit(p.deviceID(), form.Name); err != nil {
		return s.withNameHint(err, strings.TrimSpace(form.Name))
	}
	s.chat.LabelDevice(p.deviceID(), deviceLabel(r.UserAgent()))
	return nil
}

// withNameHint extends the refusal of a name, in case the person who asks already has it.
func (s *Server) withNameHint(err error, name string) error {
	if strings.EqualFold(s.chat.Host().Self().Name, name) {
		return fmt.Errorf("%w. If you are the host, this link is for your guests: run zyre chat --open for your own window, "+
			"and choose Devices there to add a phone", err)
	}
	for _, p := range s.chat.Host().People() {
		isOwnGuest := p.Guest != "" && p.Node == s.chat.Node().ID()
		switch {
		case !isOwnGuest || !strings.EqualFold(p.Name, name):
		case p.Here:
			return fmt.Errorf("%w. If that guest is you, choose Devices in your other browser to add this one", err)
		default:
			return fmt.Errorf("%w. If that guest was you, the host can free the name with /kick. "+
				"If you still have the other browser, choose Devices there to add this one", err)
		}
	}
	return err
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
	v, err := g.resolve(to)
	if err != nil {
		return err
	}
	return g.seat.Write(ctx, v, text)
}

// send sends complete uploads to a conversation.
func (g *guest) send(ctx context.Context, to conversation, uploads ...*talk.Upload) error {
	v, err := g.resolve(to)
	if err != nil {
		return err
	}
	return g.seat.Send(ctx, v, uploads...)
}

// resolve finds the room or the people that the page has named.
func (g *guest) resolve(c conversation) (talk.Conversation, error) {
	if room, ok := c.room(); ok {
		return talk.Conversation{Room: room}, nil
	}
	if id, ok := c.party(); ok {
		party, err := g.findParty(id)
		return talk.Conversation{Party: party}, err
	}
	who, err := c.partner(g.seat)
	return talk.Conversation{With: who}, err
}

// deleteRow deletes a message together with the rest of its batch.
func (g *guest) deleteRow(ctx context.Context, id string) error {
	if !g.messages.Allow() {
		return retryLater("you are deleting too fast: try again in a moment")
	}
	m, ok := g.seat.Message(id)
	if !ok {
		return errors.New("that message no longer exists")
	}
	if m.Batch.ID == "" {
		return g.seat.Delete(ctx, id)
	}
	return g.seat.Delete(ctx, g.seat.BatchIDs(m)...)
}

func (g *guest) setSilent(page *socket, isSilent bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.silent = slices.DeleteFunc(g.silent, func(other *socket) bool { return other == page })
	if isSilent {
		g.silent = append(g.silent, page)
	}
}

func (g *guest) rename(name string) error {
	if g.role == roleDevice {
		return errOwnerOnly
	}
	if !g.renames.Allow() {
		return refusal{http.StatusForbidden, "you have tried too many names: wait a minute"}
	}
	return g.seat.Rename(name)
}
