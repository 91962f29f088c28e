package talk

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// FindParty resolves names to a private conversation or, if they mean only one person, to that person.
// It resolves each name like Find, and skips the user's own. Somebody whom this chat has never met can be
// named only together with all others of an existing conversation.
func (s *Seat) FindParty(names []string) (Who, *Party, error) {
	var known []Person
	var unmet []string
	var unmetErr error
	for _, name := range names {
		found, err := s.Find(name)
		isOwn := model.Fold(name) == model.Fold(s.Self().Name)
		switch {
		case errors.As(err, new(ambiguousError)):
			return Who{}, nil, err
		case isOwn && err == nil && !s.chat.people.IsReserved(name):
			return Who{}, nil, fmt.Errorf("%q is both your name and another user's: omit it, or use their ID: %s", name, listIDs(found))
		case err != nil && !isOwn:
			unmet = append(unmet, name)
			unmetErr = cmp.Or(unmetErr, err)
		}
		for _, p := range found {
			if !slices.ContainsFunc(known, func(other Person) bool { return other.Address == p.Address }) {
				known = append(known, p)
			}
		}
	}
	switch {
	case unmetErr != nil && len(known) == 0:
		return Who{}, nil, unmetErr
	case unmetErr != nil:
		party, err := s.findReply(known, unmet, unmetErr)
		return Who{}, party, err
	case len(known) == 0:
		return Who{}, nil, errors.New("a private conversation needs somebody other than yourself")
	case len(known) == 1:
		return known[0].Who, nil, nil
	}
	to := make([]Who, len(known))
	for i, p := range known {
		to[i] = p.Who
	}
	party, err := s.NewParty(to)
	return Who{}, party, err
}

// findReply returns the only conversation that has exactly the known people, and people with the unmet
// names. If there is none, it returns notFound.
func (s *Seat) findReply(known []Person, unmet []string, notFound error) (*Party, error) {
	var wanted []func(participant) bool
	for _, person := range known {
		wanted = append(wanted, func(p participant) bool { return p.Address == person.Address && p.Key == person.key })
	}
	for _, name := range unmet {
		wanted = append(wanted, s.chat.meantBy(name))
	}
	parties := slices.DeleteFunc(s.Parties(), func(party *Party) bool { return !s.consistsOf(party, wanted) })
	switch len(parties) {
	case 0:
		return nil, notFound
	case 1:
		return parties[0], nil
	}
	var lists []string
	for _, party := range parties[:min(len(parties), maxListedParties)] {
		var ids []string
		for _, who := range party.Others {
			ids = append(ids, who.ID())
		}
		lists = append(lists, strings.Join(ids, ","))
	}
	return nil, fmt.Errorf("these names match %d conversations with different people: use their IDs: %s", len(parties), strings.Join(lists, " or "))
}

// maxListedParties limits the conversations that an error lists.
const maxListedParties = 4

// meantBy returns a test for the participant that a name or ID refers to. The author of a message chooses
// the names of its participants, so a reserved name is compared by key.
func (c *Chat) meantBy(name string) func(participant) bool {
	owners, reserved := c.node.Owners(name)
	id, isID := model.ParsePersonID(name)
	folded := model.Fold(name)
	return func(p participant) bool {
		switch {
		case isID:
			return hasID(p.Address, name, id) && c.is(Who{Address: p.Address, KeyTag: id.KeyTag}, "", p.Key)
		case reserved:
			return p.Guest == "" && slices.ContainsFunc(owners, func(o zyre.Identity) bool { return o.Key == p.Key })
		}
		c.mu.Lock()
		defer c.mu.Unlock()
		who, _ := c.identify(p)
		return model.Fold(model.LimitName(who.Name)) == folded
	}
}

// consistsOf reports whether a party has one person for each test, and no others except the seat's user.
func (s *Seat) consistsOf(party *Party, wanted []func(participant) bool) bool {
	rest := slices.DeleteFunc(slices.Clone(party.all), func(p participant) bool { return p.Address == s.address() })
	for _, matches := range wanted {
		i := slices.IndexFunc(rest, matches)
		if i < 0 {
			return false
		}
		rest = slices.Delete(rest, i, i+1)
	}
	return len(rest) == 0
}
