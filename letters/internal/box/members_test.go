package box

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

// fakeMembers maps the name of each member to whether it may serve. A key is its owner's name.
type fakeMembers map[string]bool

func keyOf(name string) (key curve.Key) {
	copy(key[:], name)
	return key
}

func (m fakeMembers) NameOf(key curve.Key) string {
	if name := strings.TrimRight(string(key[:]), "\x00"); m.IsReserved(name) {
		return name
	}
	return ""
}

func (m fakeMembers) HasName(key curve.Key, member string) bool { return m.NameOf(key) == member }

func (m fakeMembers) MayServe(key curve.Key, service string) bool {
	return service == "print" && m[m.NameOf(key)]
}

func (m fakeMembers) IsReserved(name string) bool {
	_, listed := m[name]
	return listed
}

// connect adds an instance of print that claims a name, and has the key of a member.
func connect(e *Engine, id zre.ID, name, member string) {
	e.Proved(id, keyOf(member))
	e.Entered(id, name)
	e.Joined(0, id, "print")
}

func TestLetterReceiverAuthorization(t *testing.T) {
	members := fakeMembers{"ann": true, "bob": true, "eve": false}
	for name, c := range map[string]struct {
		key, owner string // of the only instance, which has the ID ann
		letter     Letter
		want       string
	}{
		"any instance":            {"bob", "ann", Letter{}, "sent"},
		"own ID":                  {"ann", "ann", Letter{To: ann}, "sent"},
		"new ID":                  {"bob", "", Letter{To: ann}, "sent"},
		"owner from another mesh": {"bob", "zoe", Letter{To: ann}, "sent"},
		"member":                  {"ann", "", Letter{Member: "ann"}, "sent"},
		"stolen ID":               {"bob", "ann", Letter{To: ann}, "barred ann"},
		"may not serve":           {"eve", "", Letter{}, "barred ann"},
		"ID with another key":     {"bob", "", Letter{To: ann, Member: "ann"}, "barred ann"},
		"another member":          {"bob", "", Letter{Member: "ann"}, "no receiver "},
		"another ID":              {"eve", "", Letter{To: bob}, "no receiver bob"},
		"another ID, and a peer":  {"ann", "", Letter{To: bob}, "no receiver bob"},
		"in doubt, and no peer":   {"eve", "", Letter{Doubts: []zre.ID{ann}}, "barred ann"},
	} {
		e := New(Config{Members: members, Owners: map[zre.ID]string{ann: c.owner}})
		connect(e, ann, "node", c.key)
		c.letter.Seq = 1
		c.letter.Service = "print"
		e.Head(0, "a", &c.letter, zre.ID{})
		fx := e.Effects(0)
		var got string
		for _, send := range fx.Send {
			got += "sent"
			check.Equal(t, name, send.PeerKey, keyOf(c.key))
		}
		for _, r := range fx.Reports {
			got += map[ReportKind]string{Barred: "barred ", NoReceiver: "no receiver "}[r.Kind] + enginetest.Name(r.Peer)
		}
		check.Equal(t, name, got, c.want)
	}
}

func TestAnOpenMeshSendsNothingToMembers(t *testing.T) {
	e := New(Config{Owners: map[zre.ID]string{ann: "ann"}})
	connect(e, ann, "ann", "")
	e.Head(0, "a", &Letter{Seq: 1, Service: "print", Member: "ann"}, zre.ID{})
	check.Equal(t, "sends", e.Effects(0).Send, nil)
	check.Equal(t, "names", e.LastChore(0, 0).Names, []Name{{Name: "ann", Peer: ann, Rank: Serves}})
}

func TestALetterInDoubtIsHeldOnlyIfAnotherInstanceExists(t *testing.T) {
	e := New(Config{})
	e.Entered(ann, "ann")
	e.Head(0, "a", &Letter{Seq: 1, Service: "print"}, ann)
	check.Equal(t, "reports", e.Effects(0).Reports, []Report{{Kind: NoReceiver, Service: "print", Peer: ann}})
}

func TestAChangeOfTheRulesReleasesLetters(t *testing.T) {
	members := fakeMembers{"ann": false}
	e := New(Config{Members: members})
	connect(e, ann, "ann", "ann")
	e.Head(0, "a", &Letter{Seq: 1, Service: "print"}, zre.ID{})
	for _, c := range []struct {
		mayServe bool
		sends    int
	}{{false, 0}, {true, 1}, {true, 0}} {
		members["ann"] = c.mayServe
		e.MembersChanged(0)
		check.Equal(t, "sends", len(e.Effects(0).Send), c.sends)
	}
	e.Exited(0, ann)
	check.Equal(t, "keys", len(e.identities.keys), 0)
}

func TestALetterPrefersTheNodeWithItsMembersName(t *testing.T) {
	e := New(Config{Members: fakeMembers{"ann": true}})
	connect(e, bob, "command", "ann")
	connect(e, ann, "ann", "ann")
	e.Head(0, "a", &Letter{Seq: 1, Service: "print", Member: "ann", Prefer: bob}, zre.ID{})
	check.Equal(t, "receiver", e.Effects(0).Send[0].Peer, ann)
}

// flushNames returns the changed names, and treats them as written.
func flushNames(e *Engine, now mono.Time) []Name {
	changes := e.pendingNames(now)
	e.names.written(changes)
	return changes
}

func TestAnIDStaysWithItsFirstMember(t *testing.T) {
	e := New(Config{Members: fakeMembers{"ann": true, "bob": true}, Owners: map[zre.ID]string{}})
	connect(e, ann, "one", "ann")
	connect(e, cat, "guest", "unlisted")
	check.Equal(t, "names", flushNames(e, 0), []Name{{Name: "guest", Peer: cat, Rank: Serves}, {Name: "one", Peer: ann, Rank: Serves, Owner: "ann"}})
	e.Exited(0, ann)
	connect(e, ann, "two", "bob")
	check.Equal(t, "names", flushNames(e, second), nil)
	check.Equal(t, "owners", e.identities.owners, map[zre.ID]string{ann: "ann"})
}

func TestUnneededOwnersAreForgottenAboveTheLimit(t *testing.T) {
	owners := make(map[zre.ID]string, 2*maxNames+2)
	owners[ann] = "ann"
	owners[bob] = "bob"
	for i := range 2*maxNames - 1 {
		owners[zre.ID{0, byte(i), byte(i >> 8)}] = "guest"
	}
	e := New(Config{Owners: owners, Names: []Name{{Name: "ann", Peer: ann}}})
	e.Head(0, "a", &Letter{Seq: 1, To: bob}, zre.ID{})
	flushNames(e, 0)
	check.Equal(t, "owners at the limit", len(owners), 2*maxNames+1)
	owners[cat] = "cat"
	flushNames(e, 0)
	check.Equal(t, "owners above the limit", len(owners), 2)
	check.Equal(t, "needed owners", owners[ann]+owners[bob], "annbob")
}

func TestANameMovesOnlyAfterItsPeerHadTimeToConnect(t *testing.T) {
	const met = mono.Time(500 * time.Millisecond)
	e := idleEngine(t, Config{Names: []Name{{Name: "gw", Peer: ann, Rank: HasBox}}})
	e.Entered(bob, "gw")
	e.Accepts(bob)
	e.Joined(0, bob, "print") // a lower rank does not replace a higher one
	check.Equal(t, "names", flushNames(e, met-1), nil)
	check.Equal(t, "deadline", e.Next(), met)
	check.Equal(t, "names", flushNames(e, met), []Name{{Name: "gw", Peer: bob, Rank: HasBox, Former: ann}})
	check.Equal(t, "undecided names", len(e.names.open), 0)

	// The name keeps its rank and its history when the same node returns.
	e.Exited(met, bob)
	flushNames(e, met)
	e.Entered(bob, "gw")
	check.Equal(t, "names", flushNames(e, met), nil)
}

func TestARenamedPeerDoesNotKeepItsOldName(t *testing.T) {
	e := New(Config{Names: []Name{{Name: "old", Peer: ann}}})
	e.Entered(ann, "new")
	e.Entered(bob, "old")
	check.Equal(t, "names", flushNames(e, second), []Name{{Name: "new", Peer: ann}, {Name: "old", Peer: bob}})
}

func TestADuplicateNameIsReportedOnce(t *testing.T) {
	e := New(Config{})
	for _, id := range []zre.ID{ann, bob, cat} {
		e.Entered(id, "gw")
		e.Joined(0, id, Inbox)
		flushNames(e, second)
	}
	want := []Report{{Kind: Namesake, Text: "gw", Peer: bob, Former: ann}, {Kind: Namesake, Text: "gw", Peer: cat, Former: ann}}
	check.Equal(t, "reports", e.Effects(0).Reports, want)
}

// The limits apply while no poll resolves the names, because the file cannot be read.
func TestClaimsAreLimited(t *testing.T) {
	n := newNames(nil)
	visit := func(name string) {
		n.entered(ann, name, curve.Key{})
		n.exited(ann)
	}
	gone := new(claim)
	for range maxNames - 1 {
		n.claims["a"] = append(n.claims["a"], gone)
	}
	visit("a")
	check.Equal(t, "claims to one name", len(n.claims["a"]), maxNames)
	visit("a")
	check.Equal(t, "claims to one name", len(n.claims["a"]), 0)
	for i := range maxNames - 1 {
		n.open[fmt.Sprint(i)] = true
	}
	visit("a")
	visit("b")
	check.Equal(t, "claims and open names", [3]int{len(n.claims["a"]), len(n.claims["b"]), len(n.open)}, [3]int{1, 0, maxNames})
}

func TestALetterInDoubtFailsOverWhenItsPeerLosesPermission(t *testing.T) {
	e := New(Config{Members: fakeMembers{"ann": false, "bob": true}})
	connect(e, ann, "ann", "ann")
	connect(e, bob, "bob", "bob")
	e.Head(0, "a", &Letter{Seq: 1, Service: "print"}, ann)
	check.Equal(t, "sends", len(e.Effects(0).Send), 1)
}

func TestAnIDKeepsItsOwnerWhenTheKeyGetsAnotherName(t *testing.T) {
	ids := identities{members: fakeMembers{"ann": true, "bob": true}, owners: map[zre.ID]string{ann: "ann"}}
	check.Equal(t, "owner", ids.adopt(ann, keyOf("bob")), "ann")
}

func TestNamesAreTrimmedOnlyAboveTheLimit(t *testing.T) {
	n := newNames(nil)
	for i := range maxNames {
		n.learn(Name{Name: fmt.Sprint(i)})
	}
	n.trim()
	check.Equal(t, "names at the limit", len(n.known), maxNames)
	for i := range 2*maxNames - 1 {
		n.unsaved[fmt.Sprint("unsaved", i)] = Name{}
	}
	n.learn(Name{Name: "last"})
	n.trim()
	check.Equal(t, "the oldest and the newest are known", [2]bool{n.known["1000"] != nil, n.known["1001"] != nil}, [2]bool{false, true})
	check.Equal(t, "names and unsaved changes", [2]int{len(n.known), len(n.unsaved)}, [2]int{9000, 2 * maxNames})
}

func TestChangedNamesAreSorted(t *testing.T) {
	e := New(Config{})
	var want []Name
	for i := range byte(20) {
		want = append(want, Name{Name: string('a' + i), Peer: zre.ID{1, i}})
		e.Entered(want[i].Peer, want[i].Name)
	}
	check.Equal(t, "names", flushNames(e, 0), want)
}
