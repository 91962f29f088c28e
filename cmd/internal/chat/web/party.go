package web

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// maxStartedParties limits the private conversations that a seat can use before they have a message.
const maxStartedParties = 16

func inParty(p *talk.Party) conversation { return conversation(talk.Conversation{Party: p}.ID()) }

func (c conversation) party() (id string, ok bool) { return strings.CutPrefix(string(c), "&") }

// A partyView is a private conversation of several people.
type partyView struct {
	Conversation conversation `json:"conversation"`
	Others       []whoView    `json:"others"`
}

func viewParty(p *talk.Party) *partyView {
	v := &partyView{Conversation: inParty(p)}
	for _, who := range p.Others {
		v.Others = append(v.Others, viewWho(who))
	}
	return v
}

// startParty replies with the private conversation of the guest and the given people. It sends them nothing.
func (g *guest) startParty(with []conversation, reply *frame) error {
	if len(with) > talk.MaxRecipients {
		return fmt.Errorf("too many people: choose up to %d", talk.MaxRecipients)
	}
	var people []talk.Who
	for _, c := range with {
		who, err := c.partner(g.seat)
		if err != nil {
			return err
		}
		people = append(people, who)
	}
	party, err := g.seat.NewParty(people)
	if err != nil {
		return err
	}
	reply.Party = viewParty(party)
	g.mu.Lock()
	defer g.mu.Unlock()
	g.started = append(g.started[max(0, len(g.started)+1-maxStartedParties):], party)
	return nil
}

// findParty returns a private conversation that has a message, or that the guest has started.
func (g *guest) findParty(id string) (*talk.Party, error) {
	if party, err := g.seat.Party(id); err == nil {
		return party, nil
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, party := range slices.Backward(g.started) {
		if party.ID == id {
			return party, nil
		}
	}
	return nil, errors.New("this private conversation has no messages: choose New private conversation to start it again")
}
