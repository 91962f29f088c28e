package talk

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

const (
	// seatIdleTimeout is how long a guest must be offline before a new guest can take their seat in a full
	// chat.
	seatIdleTimeout = 24 * time.Hour
)

// ErrDismissed means that a guest has lost their seat.
var ErrDismissed = errors.New("you are no longer a guest of this chat")

// A Seat represents one user of a chat: the host or a guest. It sends messages as that user, and
// sees only what that user may see.
type Seat struct {
	chat  *Chat
	guest string // the ID of a guest
	// isDevice marks a DeviceSeat.
	isDevice bool

	searching sync.Mutex // see Search

	// Guarded by the chat's mu.
	name     string
	lastSeen time.Time // when a guest was last online
	watchers []*Watcher
}

func (s *Seat) address() Address { return Address{Node: s.chat.node.ID(), Guest: s.guest} }

// who returns the seat's person. The caller must hold mu.
func (s *Seat) who() Who {
	if s.isDevice {
		return s.chat.host.who()
	}
	own, _ := s.chat.node.Identity(s.chat.node.ID())
	w := Who{Address: s.address(), Name: s.name, Member: own.Name}
	if s.guest != "" {
		w.Host = s.chat.host.name
	}
	return w
}

// Self returns the seat's user.
func (s *Seat) Self() Who {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	return s.chat.forDisplay(s.who())
}

// StorageID returns the name under which a browser stores the drafts of the seat. It differs between meshes, even
// if the user has given their nodes the same ID.
func (s *Seat) StorageID() string {
	c := s.chat
	id := s.Self().ID()
	if s.guest != "" || !c.clones.hasFixedID || c.signer == nil {
		return id
	}
	return model.HashOf([]string{id, string(c.signer.Public().(ed25519.PublicKey))}).String()
}

// checkSeated returns an error if the chat has closed or the guest was dismissed. The caller must hold mu.
func (s *Seat) checkSeated() error {
	if s.chat.ctx.Err() != nil {
		return errors.New("the chat has ended")
	}
	if s.guest != "" && s.chat.guests[s.guest] != s {
		return ErrDismissed
	}
	return nil
}

// Rename changes the person's name. Other programs see a host's new name only after a restart, because a
// node's name is fixed.
func (s *Seat) Rename(name string) error {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := s.checkSeated(); err != nil {
		return err
	}
	return s.rename(name)
}

// rename is like Rename, but the caller must hold mu.
func (s *Seat) rename(name string) error {
	c := s.chat
	name, err := model.CleanName(name)
	if err != nil {
		return err
	}
	hasSimilarName := func(p Person) bool { return model.LooksLike(p.Name, name) }
	isTakenByOther := s.guest != "" && slices.ContainsFunc(s.people(), hasSimilarName) // hosts may share a name
	switch member := s.who().Member; {
	case s.guest == "" && member != "":
		return fmt.Errorf("your key is registered under the name %s, which can be changed only in the roster or keyring", member)
	case c.people.IsReserved(name), isTakenByOther:
		return fmt.Errorf("the name %s is already taken: pick another name", name)
	}
	s.name = name
	c.presenceChanged()
	return nil
}

// Admit creates a seat for a new guest. id must be 32 lower-case hex digits. It is public, so it must not
// reveal the guest's credentials.
func (c *Chat) Admit(id, name string) (*Seat, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !model.IsHex(id, model.GuestDigits) || c.guests[id] != nil || c.device(id) != nil {
		return nil, errors.New("the ID of the guest is invalid or in use")
	}
	var idlest *Seat
	isFull := len(c.guests) >= MaxGuests
	if isFull {
		idlest = c.longestIdleGuest()
	}
	if isFull && idlest == nil {
		c.noticeOnce("", "Somebody could not join, because you have %d guests. Remove some under Guests in your window, or with /kick. "+
			"Those who have notes or kept whispers are never removed automatically, and lose them when you remove them.", MaxGuests)
		return nil, fmt.Errorf("this chat has reached its limit of %d guests: ask the host to remove one", MaxGuests)
	}
	s := &Seat{chat: c, guest: id, lastSeen: c.now()}
	if err := s.rename(name); err != nil {
		return nil, err
	}
	if isFull {
		c.dismiss(idlest)
	}
	c.guests[id] = s
	c.link(Device{ID: id, Guest: id, Added: c.now()})
	c.emitToHost(Event{Kind: Notice, Text: s.name + " has joined as your guest.", IsRoutine: true})
	return s, nil
}

// longestIdleGuest returns the guest who has been offline the longest, or nil if none has exceeded
// seatIdleTimeout. It skips those who would lose notes or kept whispers. The caller must hold mu.
func (c *Chat) longestIdleGuest() (idlest *Seat) {
	ownsKept := c.history.GuestsWithKept(c.readers())
	for _, s := range c.guests {
		isIdle := len(s.watchers) == 0 && c.now().Sub(s.lastSeen) > seatIdleTimeout
		if !isIdle || ownsKept[s.guest] {
			continue
		}
		if idlest == nil || s.lastSeen.Before(idlest.lastSeen) {
			idlest = s
		}
	}
	return idlest
}

// Guest returns a guest's seat. Seats survive restarts if the chat has a state directory.
func (c *Chat) Guest(id string) (*Seat, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, ok := c.guests[id]
	return s, ok
}

// Dismiss removes a guest, and reports whether the guest existed.
func (c *Chat) Dismiss(id string) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	s, ok := c.guests[id]
	if ok {
		c.dismiss(s)
	}
	return ok
}

// dismiss is like Dismiss, but the caller must hold mu.
func (c *Chat) dismiss(s *Seat) {
	delete(c.guests, s.guest)
	c.unlink(func(d Device) bool { return d.Guest == s.guest }, ErrDismissed)
	s.emit(Event{Kind: Dismissed})
	c.releaseHeld(s, Failed)
	c.apply(c.history.Disown(s.guest, c.readers()))
	c.files.DiscardStaged(s.guest)
	c.presenceChanged()
}

// Refresh sends PeopleChanged to the seat's watchers, for a change that the chat itself does not see.
func (s *Seat) Refresh() {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	s.emit(Event{Kind: PeopleChanged})
}

// Watch subscribes to a seat's events for a page. A guest counts as online until stop is called. Whispers
// that were held for the guest are marked as delivered; read them with Messages.
func (s *Seat) Watch() (w *Watcher, stop func()) {
	c := s.chat
	w = newWatcher(true)
	c.mu.Lock()
	defer c.mu.Unlock()
	s.watchers = append(s.watchers, w)
	if c.seatOf(s.guest) != s {
		w.add(Event{Kind: Dismissed})
	}
	c.releaseHeld(s, Delivered)
	if s.guest != "" {
		for _, name := range c.joined {
			c.markReceived(c.room(name).Entries(), oneMember)
		}
	}
	c.presenceChanged()
	return w, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		s.watchers = slices.DeleteFunc(s.watchers, func(other *Watcher) bool { return other == w })
		s.lastSeen = c.now()
		c.presenceChanged()
	}
}
