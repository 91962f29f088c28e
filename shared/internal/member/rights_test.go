package member

import (
	"bytes"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
)

// keyOfNode returns the key of a node in a script. ANN, ANN2 and ANN3 are nodes of one member.
func keyOfNode(id zre.ID) (key curve.Key) {
	copy(key[:], strings.TrimRight(enginetest.Name(id), "0123456789"))
	return key
}

func sender(id zre.ID) Sender { return Sender{ID: id, Key: keyOfNode(id)} }

// policy returns a roster with rules, which have semicolons between them. The map is called m.
func (s *script) policy(text string) *access.Policy {
	rules, err := access.ParseRules(strings.ReplaceAll(text, ";", "\n"))
	if err != nil {
		s.t.Fatal(err)
	}
	var members []access.Member
	for _, name := range []string{"SELF", "ANN", "BOB", "CAT", "GW", "HUB"} {
		members = append(members, access.Member{Key: keyOfNode(enginetest.ID(name)), Name: name})
	}
	return access.OfRoster(members, nil, rules)
}

// roster performs the commands of scripts about rules.
func (s *script) roster(verb string, l *enginetest.Line) bool {
	switch verb {
	case "rules": // RULES
		policy := s.policy(l.Rest())
		s.m.SetRules(s.now, func(key curve.Key) Rights { return policy.OnMap(key, "m") })
	case "holds": // PEER ENTRY...: it has these entries, knows no rules, and answers the call
		c := s.call("sync", l.Word())
		entries, _, err := s.holding(c.To, l.Rest()).ListDiffering(c.Digests, func(work func()) { work() })
		l.Check(err)
		s.say("%s answers with %d entries", c.To, len(entries))
		for _, e := range entries {
			s.m.Piece(s.now, c, e.Message())
		}
		s.m.Ended(s.now, c, Done)
	case "compares": // PEER ENTRY...: it has these entries, knows no rules, and calls sync
		id := l.Node()
		q := &Question{Caller: sender(id), Digests: s.holding(id, l.Rest()).Digests()}
		s.m.Asked(s.now, q)
		s.answer(q)
	case "withholds": // PEER RULES: it ends its answer by these rules
		c := s.call("sync", l.Word())
		summary := s.policy(l.Rest()).OnMap(keyOfNode(c.To), "m").Summary()
		s.m.Piece(s.now, c, wire.AppendBody(wire.AppendFirst(nil, engine.Magic, "WITHHELD", summary), make([]byte, len(digests{}))))
	case "hands": // PEER VERB KEY: it calls write
		id := l.Node()
		request := wire.AppendFirst(nil, engine.Magic, l.Word(), l.Word())
		if _, err := s.m.WriteFor(s.now, sender(id), wire.AppendBody(request, []byte("v"))); err != nil {
			s.say("fail %s: %v", id, err)
		}
	case "shouts-last": // PEER KEY STAMP: the stamp has 16 hex digits
		id := l.Node()
		key := l.Word()
		message := "ZKV1 SET " + key + "\nstamp: " + l.Word() + "-" + strings.ToLower(id.String()) + "\n\nv"
		before := s.m.content.Newest(key)
		s.m.Receive(s.now, sender(id), []byte(message))
		s.say("taken: %v", s.m.content.Newest(key) != before)
	case "tries": // KEY
		s.say("%v", s.m.Set(s.now, l.Word(), nil, 0, false))
	default:
		return false
	}
	return true
}

func (s *script) holding(id zre.ID, entries string) *engine.Map {
	m := engine.NewMap(id, engine.Limits{})
	for entry := range strings.FieldsSeq(entries) {
		if err := m.Take(epoch, id, s.message(id, entry), justWritten); err != nil {
			s.t.Fatal(err)
		}
	}
	return m
}

func (s *script) printRefusals(fx Effects) {
	for _, r := range fx.Refusals {
		s.say("refuse %s from %s", r.Key, bytes.TrimRight(r.From[:], "\x00"))
	}
}
