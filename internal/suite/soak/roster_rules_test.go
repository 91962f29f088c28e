//go:build long

package soak

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyre"
)

// A grant is one line of rules. Its object may end with *.
type grant struct {
	who    string
	verb   access.Verb
	object string
}

// An edition is one version of the rules. The test evaluates it directly, instead of relying on a node's
// parser. Its text has an extra line that reveals which edition a node has.
type edition []grant

// rights are what the rules of a club can grant.
var rights = []grant{
	{verb: access.Call, object: "reboot"},
	{verb: access.Serve, object: "reboot"},
	{verb: access.Call, object: "print"},
	{verb: access.Serve, object: "print"},
	{verb: access.Write, object: "state/{name}/*"},
	{verb: access.Write, object: "state/settings/*"},
	{verb: access.Keep, object: "state"},
	{verb: access.Publish, object: "logs/{name}/*"},
	{verb: access.Publish, object: "firmware/*"},
	{verb: access.Hold, object: "job"},
	{verb: access.Vote, object: "job"},
}

// newRules makes an edition in which some members have all rights, and others random ones.
func (c *club) newRules(rng *rand.Rand, almighty []string) string {
	var rules edition
	for _, right := range rights {
		grantees := slices.Clone(almighty)
		for range rng.IntN(3) {
			grantees = append(grantees, pick(rng, "*", "gateway", "gateway", "sensor", "s1", meshtest.Owner))
		}
		for _, who := range grantees {
			rules = append(rules, grant{who, right.verb, right.object})
		}
	}
	var text strings.Builder
	c.locked(func() {
		fmt.Fprintln(&text, "* call", editionMark(len(c.editions)))
		c.editions = append(c.editions, rules)
	})
	for _, g := range rules {
		fmt.Fprintln(&text, g.who, g.verb, g.object)
	}
	return text.String()
}

func editionMark(number int) string { return fmt.Sprint("edition-", number) }

func pick[T any](rng *rand.Rand, from ...T) T { return from[rng.IntN(len(from))] }

// editionOf returns the number of the edition that a listed key finds in a roster, or -1 if that
// has no rules.
func (c *club) editionOf(p *access.Policy, key curve.Key) int {
	for number := range c.editions {
		if p.HasRules() && p.Allows(key, access.Call, editionMark(number)) {
			return number
		}
	}
	return -1
}

// allows reports whether a roster lets the owner of key do verb with object.
func (c *club) allows(p *access.Policy, key curve.Key, verb access.Verb, object string) bool {
	m, isListed := p.Member(key)
	if !isListed || !p.HasRules() {
		return isListed
	}
	if verb == access.Write && c.allows(p, key, access.Keep, "state") {
		return true
	}
	return slices.ContainsFunc(c.editions[c.editionOf(p, key)], func(g grant) bool {
		isMeant := g.who == "*" || g.who == m.Name || slices.Contains(m.Roles, g.who)
		prefix, isOpen := strings.CutSuffix(strings.ReplaceAll(g.object, "{name}", m.Name), "*")
		return isMeant && g.verb == verb && (object == prefix || isOpen && strings.HasPrefix(object, prefix))
	})
}

// keepChangingRoster changes the roster every few seconds, until the club asks for the last change.
func (d *device) keepChangingRoster() {
	c := d.club
	d.every(2, func(rng *rand.Rand, _ int) {
		var isFinal, hasEnded bool
		d.locked(func() {
			isFinal = c.isFinal
			hasEnded = c.hasEnded
		})
		var err error
		switch {
		case hasEnded:
		case isFinal:
			err = roster.SetRules(string(d.rosterDir), c.newRules(rng, []string{meshtest.Owner, "gw"}))
			d.note(func() { c.hasEnded = true })
		default:
			err = d.change(rng)
		}
		if err != nil {
			d.note(func() { d.broken("the owner cannot change the roster: %v", err) })
		}
	})
	if c.invitation != nil {
		d.work.Go(d.invite)
	}
}

func (d *device) change(rng *rand.Rand) error {
	dir := string(d.rosterDir)
	stored, err := d.rosterDir.Load()
	if err != nil {
		return err
	}
	name := founderNames[pick(rng, rogueHost, spareHost)]
	switch kind := rng.IntN(20); {
	case kind == 0:
		return roster.SetRules(dir, "")
	case kind < 12 || stored.Find(name) < 0:
		return roster.SetRules(dir, d.club.newRules(rng, nil))
	case kind < 19:
		return roster.SetRoles(dir, name, pick(rng, nil, []string{"sensor"}, []string{"gateway"}, []string{"sensor", "gateway"})...)
	}
	return roster.Remove(dir, name)
}

// A rosterPeriod is the time in which a node has one roster.
type rosterPeriod struct {
	policy *access.Policy
	until  time.Time // zero while it lasts
}

// followRosters records the rosters of the node, and checks which peers it admits.
func (d *device) followRosters() {
	record := func() {
		d.locked(func() {
			if len(d.periods) > 0 {
				d.periods[len(d.periods)-1].until = time.Now()
			}
			d.periods = append(d.periods, rosterPeriod{policy: d.guard.Policy()})
		})
	}
	d.guard.OnChange(record)
	record()
	d.node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind != zyre.Enter {
			return
		}
		key := d.guard.Key(ev.Peer)
		isListed := func(p *access.Policy) bool {
			_, ok := p.Member(key)
			return ok
		}
		d.note(func() {
			if !d.hasHad(time.Now(), isListed) {
				d.broken("%s lets in h%d, which its roster does not list", d.run, ev.Peer[0])
			}
		})
	}})
}

// hasHad reports whether the node has had a roster that meets a condition, at since or later. Computation
// takes no virtual time, so with time.Now(), only a simultaneous change can fall between a node's check and
// the action.
func (d *device) hasHad(since time.Time, ok func(*access.Policy) bool) bool {
	return ok(d.guard.Policy()) || slices.ContainsFunc(d.periods, func(r rosterPeriod) bool {
		hasEnded := !r.until.IsZero() && r.until.Before(since)
		return !hasEnded && ok(r.policy)
	})
}

// hasAllowed is like hasHad, for a roster that allows one action.
func (d *device) hasAllowed(since time.Time, key curve.Key, verb access.Verb, object string) bool {
	return d.hasHad(since, func(p *access.Policy) bool { return d.club.allows(p, key, verb, object) })
}

// serialLog extracts the serial numbers of a node's rosters from its log.
type serialLog struct{ d *device }

func (serialLog) Enabled(_ context.Context, level slog.Level) bool { return level == slog.LevelInfo }
func (l serialLog) WithAttrs([]slog.Attr) slog.Handler             { return l }
func (l serialLog) WithGroup(string) slog.Handler                  { return l }

func (l serialLog) Handle(_ context.Context, r slog.Record) error {
	for attr := range r.Attrs {
		if r.Message == "the roster has changed" && attr.Key == "serial" {
			l.d.note(func() { l.d.hasSerial(attr.Value.Uint64()) })
		}
	}
	return nil
}

// hasSerial records the number of the node's roster, and looks at its directory.
func (d *device) hasSerial(serial uint64) {
	d.serial = serial
	d.club.rise(fmt.Sprint("the node of h", d.host), serial)
	stored, err := d.rosterDir.Load()
	if err != nil {
		d.broken("%s: %v", d.run, err)
		return
	}
	d.club.rise(fmt.Sprint("the directory of h", d.host), stored.Serial)
	d.club.countInvited(stored)
}

func (c *club) rise(whose string, serial uint64) {
	if serial < c.serials[whose] {
		c.broken("%s returns from roster %d to %d", whose, c.serials[whose], serial)
	}
	c.serials[whose] = serial
}

// differenceFrom returns an error unless the node and the directory have a roster, and the node sees exactly
// its other members.
func (d *device) differenceFrom(want *rosterfile.Roster) error {
	stored, err := d.rosterDir.Load()
	if err != nil {
		return err
	}
	hasSameRules := d.club.editionOf(d.guard.Policy(), d.key) == d.club.editionOf(want.Policy, d.key)
	if stored.Hash != want.Hash || d.serial != want.Serial || !hasSameRules {
		return fmt.Errorf("%s has roster %d, and %d in its directory, want %d", d.run, d.serial, stored.Serial, want.Serial)
	}
	peers := d.node.Peers()
	for _, peer := range peers {
		if _, isListed := want.Policy.Member(d.guard.Key(peer.ID)); !isListed {
			return fmt.Errorf("%s still sees h%d, which is no member", d.run, peer.ID[0])
		}
	}
	if len(peers) < len(want.Members)-1 {
		return fmt.Errorf("%s sees %d of %d other members", d.run, len(peers), len(want.Members)-1)
	}
	return nil
}
