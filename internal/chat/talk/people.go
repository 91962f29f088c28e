package talk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/people"
	"github.com/zyremesh/go-zyre/zyre"
)

// minPrefix is the minimum length of an ID prefix that Find accepts.
const minPrefix = 4

// A Person is somebody to whom a seat can whisper.
type Person struct {
	Who
	Here  bool           // online; whispers to others wait
	State zyre.PeerState // the state of their node, while it is connected
	Rooms []string       // the rooms that their node shares with this chat, while it is connected
	Seen  time.Time      // when an offline person was last seen
	Plain bool           // a program that exchanges only plain text with this chat
	// Command is set if the node is a short-lived zyre command, such as "ping".
	Command string

	key          curve.Key
	nodeName     string
	isPersistent bool
}

// IsIn reports whether the person is online and in a room.
func (p Person) IsIn(room string) bool { return p.Here && slices.Contains(p.Rooms, room) }

// People returns everybody except the seat's own person: those who are online first, then by name.
func (s *Seat) People() []Person {
	s.chat.mu.Lock()
	defer s.chat.mu.Unlock()
	return s.people()
}

// people is like People, but the caller must hold mu.
func (s *Seat) people() []Person {
	c := s.chat
	own, _ := c.node.Identity(c.node.ID())
	host := Person{Who: c.host.who(), Here: true, State: zyre.Ready, Rooms: slices.Clone(c.joined), key: own.Key}
	host.isPersistent = c.state != nil
	var guests []people.Guest
	for _, g := range c.guests {
		guests = append(guests, people.Guest{ID: g.guest, Name: g.name, Here: len(g.watchers) > 0, Seen: g.lastSeen})
	}
	all := withGuests(nil, host, guests)
	here := map[zyre.ID]bool{}
	for _, p := range c.node.Peers() {
		if known := c.peers[p.ID]; known != nil {
			here[p.ID] = true
			all = withGuests(all, c.personAt(known, p), known.Guests())
		}
	}
	for _, a := range c.people.Contacts() {
		if !here[a.Node] {
			all = withGuests(all, Person{Who: a.Who, Seen: a.Seen, key: a.Key, isPersistent: true}, a.Guests)
		}
	}
	all = slices.DeleteFunc(all, func(p Person) bool { return p.Address == s.address() })
	for i := range all {
		all[i].Who = c.forDisplay(all[i].Who)
	}
	slices.SortFunc(all, func(a, b Person) int {
		return cmp.Or(order.FalseFirst(b.Here, a.Here), cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), cmp.Compare(a.ID(), b.ID()))
	})
	return all
}

// personAt returns the host of a peer. The caller must hold mu.
func (c *Chat) personAt(p *peer, now zyre.Peer) Person {
	return Person{
		Who: p.Who(), Here: true, State: now.State, Plain: !p.isChat, Command: p.Command,
		Rooms: slices.DeleteFunc(now.Groups, func(g string) bool { return !slices.Contains(c.joined, g) }),
		key:   p.Key, nodeName: p.NodeName, isPersistent: p.IsPersistent,
	}
}

// withGuests appends a host and their guests to a list.
func withGuests(list []Person, host Person, guests []people.Guest) []Person {
	list = append(list, host)
	for _, g := range guests {
		guest := host
		guest.Who = host.GuestNamed(g.ID, g.Name)
		guest.nodeName = ""
		guest.Here = host.Here && g.Here
		guest.Seen = cmp.Or(g.Seen, host.Seen)
		list = append(list, guest)
	}
	return list
}

// Find resolves a name, an ID or an ID prefix to the receivers of a whisper: one person, or all online
// nodes of a member. A name from the roster or keyring only ever resolves to the keys that own it.
// If several people have the name, Find blocks while it checks which of their nodes are alive.
func (s *Seat) Find(name string) ([]Person, error) {
	people := s.People()
	if id, isID := model.ParsePersonID(name); isID {
		return s.findID(people, name, id)
	}
	if owners, reserved := s.chat.node.Owners(name); reserved {
		return findMember(people, name, owners)
	}
	digits := strings.NewReplacer("-", "", "{", "", "}", "").Replace(model.Fold(name))
	isCalled := func(p Person) bool {
		hasNodeName := name != "" && model.Fold(p.nodeName) == model.Fold(name)
		return hasNodeName || model.Fold(p.Name) == model.Fold(name)
	}
	hasPrefix := func(p Person) bool { return len(digits) >= minPrefix && strings.HasPrefix(model.Fold(p.ID()), digits) }
	// The first rule with a match decides. Hosts come first, so that a guest cannot intercept whispers
	// by choosing a host's name.
	for _, matches := range []func(Person) bool{
		func(p Person) bool { return p.Guest == "" && p.Here && p.Command == "" && p.Name == name },
		func(p Person) bool { return p.Guest == "" && p.Command == "" && isCalled(p) },
		isCalled,
		hasPrefix,
	} {
		found := nearest(filter(people, matches))
		if len(found) > 1 && isCalled(found[0]) {
			found = s.dropDead(found)
		}
		if len(found) == 1 {
			// A name that spells the start of another person's ID must not intercept their whispers.
			isRival := func(p Person) bool { return p.Here && p.Address != found[0].Address && hasPrefix(p) }
			found = append(found, filter(people, isRival)...)
		}
		if len(found) > 1 {
			return nil, ambiguousError{name, found}
		}
		if len(found) == 1 {
			return found, nil
		}
	}
	if model.Fold(s.Self().Name) == model.Fold(name) {
		return nil, fmt.Errorf("you are the only user named %q", name)
	}
	if len(people) == 0 {
		return nil, fmt.Errorf("no user is named %q; no peer is here", name)
	}
	return nil, fmt.Errorf("no online or offline user is named %q", name)
}

// Presence reports whether a name matches this seat or anybody whom it knows, and whether they are online. An
// ambiguous name counts as both, because waiting would not resolve it.
func (s *Seat) Presence(name string) (isKnown, isOnline bool) {
	found, err := s.Find(name)
	if err == nil {
		return true, found[0].Here
	}
	isDecided := model.Fold(name) == model.Fold(s.Self().Name) || errors.As(err, new(ambiguousError))
	return isDecided, isDecided
}

// findID is Find for an ID, which is never a name, because anyone could choose it as theirs.
func (s *Seat) findID(people []Person, text string, id Who) ([]Person, error) {
	found := filter(people, func(p Person) bool { return hasID(p.Address, text, id) })
	if i := slices.IndexFunc(found, func(p Person) bool { return p.Address == Address{Node: s.chat.node.ID()} }); i >= 0 {
		return found[i : i+1], nil // a guest's own host
	}
	switch {
	case len(found) == 0:
		return nil, fmt.Errorf("no online or offline user has the ID %q", text)
	case len(found) > 1:
		return nil, ambiguousError{text, found}
	}
	id.Address = found[0].Address
	if id.Node != s.chat.node.ID() && !s.chat.is(id, "", found[0].key) {
		return nil, fmt.Errorf("more than one key has used the ID %q: it now belongs to %s, whom %s reaches", text, found[0].Who, exactID(found[0].Who))
	}
	return found, nil
}

// hasID reports whether an address fits a text and its result from model.ParsePersonID. Digits alone can also be the
// ID of a guest.
func hasID(a Address, text string, id Who) bool {
	isBare := !strings.ContainsAny(text, "/@")
	return a == id.Address || (isBare && strings.EqualFold(a.Guest, id.Node.String()))
}

// exactID returns a text that Find resolves to nobody else.
func exactID(who Who) string {
	if who.Guest == "" && who.KeyTag == "" {
		return who.PersonID() + "/"
	}
	return who.PersonID()
}

// An ambiguousError means that a name matches several people.
type ambiguousError struct {
	name   string
	people []Person
}

func (e ambiguousError) Error() string {
	return fmt.Sprintf("%q matches %d peers: use one of their IDs: %s", e.name, len(e.people), listIDs(e.people))
}

// namesakeWait limits how long dropDead waits for the answers to its PINGs.
const namesakeWait = 5 * time.Second

// dropDead returns those of people who use the only live node with their name. If there is no such node,
// or if their nodes have different names, it returns all of them.
func (s *Seat) dropDead(people []Person) []Person {
	node := s.chat.node
	first, _ := node.Peer(people[0].Node)
	for _, p := range people {
		if peer, ok := node.Peer(p.Node); !ok || peer.Name != first.Name {
			return people
		}
	}
	ctx, cancel := context.WithTimeout(s.chat.ctx, namesakeWait)
	defer cancel()
	live, err := node.WaitPeer(ctx, first.Name)
	alive := filter(people, func(p Person) bool { return p.Node == live.ID })
	if err != nil || len(alive) == 0 {
		return people
	}
	return alive
}

func findMember(people []Person, name string, owners []zyre.Identity) ([]Person, error) {
	found := nearest(filter(people, func(p Person) bool {
		hasKey := slices.ContainsFunc(owners, func(o zyre.Identity) bool { return o.Key == p.key })
		readsWhispers := p.Command == "" || p.Command == "ping"
		return hasKey && p.Guest == "" && readsWhispers
	}))
	if len(found) == 0 {
		return nil, fmt.Errorf("the member %q is not online, and has never connected to this chat", name)
	}
	return found, nil
}

func filter(people []Person, matches func(Person) bool) []Person {
	return slices.DeleteFunc(slices.Clone(people), func(p Person) bool { return !matches(p) })
}

// nearest returns the people who are online or, if none is, the one who was seen last.
func nearest(people []Person) []Person {
	here := filter(people, func(p Person) bool { return p.Here })
	if len(here) > 0 || len(people) == 0 {
		return here
	}
	return []Person{slices.MaxFunc(people, func(a, b Person) int { return a.Seen.Compare(b.Seen) })}
}

func listIDs(people []Person) string {
	const most = 8
	var ids []string
	for _, p := range people[:min(len(people), most)] {
		isShared := func(other Person) bool { return other.Address != p.Address && strings.EqualFold(other.ID(), p.ID()) }
		if slices.ContainsFunc(people, isShared) {
			ids = append(ids, exactID(p.Who))
		} else {
			ids = append(ids, p.ID())
		}
	}
	return strings.Join(ids, ", ")
}

// forDisplay returns a person as seats see them. The caller must hold mu.
func (c *Chat) forDisplay(w Who) Who {
	if !c.areSeatsIndexed {
		c.areSeatsIndexed = true
		seats := []Who{c.host.who()}
		for _, guest := range c.guests {
			seats = append(seats, guest.who())
		}
		c.people.SetLocal(seats)
	}
	return c.people.Display(w)
}
