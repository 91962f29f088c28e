package verdict

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
)

// scene is a table with the files a and b, in the revisions 1 and 2. ann has subscribed on link 1, and bob on link 2.
type scene struct {
	*Table
	t    *testing.T
	now  time.Time
	wait Wait
}

var (
	ann = Peer{ID: zre.ID{1}, Name: "ann"}
	bob = Peer{ID: zre.ID{2}, Name: "bob"}
)

func newScene(t *testing.T) *scene {
	s := &scene{Table: NewTable(func(path string) Name { return Name{Name: path} }), t: t, now: time.Unix(1, 0)}
	s.wait = Wait{Began: s.now, Patience: 3 * time.Second, Discovery: 9 * time.Second}
	s.note(0, "a", 1, Published)
	s.note(0, "b", 2, Published)
	s.join(1, ann)
	s.join(2, bob)
	return s
}

func (s *scene) note(link uint64, path string, revision uint64, kinds ...Kind) {
	for _, kind := range kinds {
		s.Note(s.now, &Fact{Kind: kind, Conn: Conn{Link: link}, Path: path, Revision: revision, Reason: "disk full"})
	}
}

func (s *scene) join(link uint64, p Peer) {
	s.Note(s.now, &Fact{Kind: Subscribed, Conn: Conn{Link: link}, Client: p.ID.String(), Key: p.Key})
	s.SetName(p.Identity, p.Name)
}

// both notes the same facts for both files, after which the connection is idle unless it has closed.
func (s *scene) both(link uint64, kinds ...Kind) {
	s.note(link, "a", 1, kinds...)
	s.note(link, "b", 2, kinds...)
	s.note(link, "", 0, Idle)
}

func (s *scene) expect(want string) {
	s.t.Helper()
	got := "waiting"
	if v := s.Judge(s.now, &s.wait); v.IsFinal {
		got = fmt.Sprintf("sent %d, had %d", s.sent, s.had)
		for _, short := range v.Shortfalls {
			got += "; " + short.Name + " " + short.Explain(strings.Clone)
		}
		for _, name := range v.Unreached {
			got += "; nobody has " + name.Name
		}
	}
	check.Equal(s.t, "the verdict", got, want)
}

// expectAfter checks that the verdict comes after exactly that time.
func (s *scene) expectAfter(d time.Duration, want string) {
	s.t.Helper()
	s.now = s.now.Add(d - 1)
	s.expect("waiting")
	s.now = s.now.Add(1)
	s.expect(want)
}

func TestOnlyReportsEndTheWait(t *testing.T) {
	s := newScene(t)
	s.both(1, Listed)
	s.both(2, Offered, Acknowledged)
	s.expect("waiting")
	s.note(2, "a", 1, Stored)
	s.note(2, "b", 2, Failed)
	s.expect("sent 1, had 2; bob could not store b: disk full")
	s.note(2, "b", 2, Offered, Declined, Idle)
	s.expect("sent 1, had 2")
}

func TestAnAcknowledgmentCanBeRevoked(t *testing.T) {
	s := newScene(t)
	s.both(1, Offered, Declined)
	s.both(2, Offered, Sent, Acknowledged)
	s.expectAfter(answerTime, "sent 2, had 0")
	s.note(2, "a", 1, Failed)
	s.expectAfter(s.wait.Patience, "sent 1, had 0; bob could not store a: disk full; nobody has a")
}

func TestReceiversThatLeaveHalfway(t *testing.T) {
	s := newScene(t)
	s.note(1, "a", 1, Listed, Closed)
	s.note(2, "a", 1, Listed, Closed)
	s.expectAfter(s.wait.Patience, "sent 0, had 2; ann left without confirming b; bob left without confirming b; nobody has b")
	s.join(3, Peer{ID: zre.ID{3}, Name: "bob"})
	s.both(3, Listed)
	s.expect("sent 0, had 4; ann left without confirming b")
}

func TestAReceiverWithoutAFixedNameRestarts(t *testing.T) {
	for _, c := range []struct {
		inbox, remote string
		shortfalls    int
	}{{"in", "10.0.0.1:2", 0}, {"other", "10.0.0.1:2", 1}, {"in", "10.0.0.2:2", 1}} {
		s := newScene(t)
		s.both(1, Listed)
		s.both(2, Listed)
		join := func(link byte, inbox, remote string) {
			p := Peer{ID: zre.ID{link}, Name: fmt.Sprint(link), Inbox: inbox}
			s.Note(s.now, &Fact{Kind: Subscribed, Conn: Conn{Link: uint64(link)}, Client: p.ID.String(), Remote: netip.MustParseAddrPort(remote)})
			s.Look(s.now, View{Peers: []Peer{p}})
		}
		join(3, "in", "10.0.0.1:1")
		s.note(3, "a", 1, Offered, Closed)
		join(4, c.inbox, c.remote)
		s.both(4, Listed)
		check.Equal(t, c.inbox+" at "+c.remote, len(s.Summarize(s.now, &s.wait).Shortfalls), c.shortfalls)
	}
}

func TestAPeerGetsTimeToReconnect(t *testing.T) {
	s := newScene(t)
	s.Look(s.now, View{Peers: []Peer{ann, bob}})
	s.now = s.now.Add(time.Hour)
	s.both(1, Listed)
	s.note(2, "a", 1, Offered, Closed)
	s.now = s.now.Add(time.Second)
	s.join(3, bob)
	s.note(3, "a", 1, Offered, Closed) // which earns no more time
	s.expectAfter(connectTimeout-time.Second, "sent 0, had 2; bob left without confirming a and 1 more")
}

func TestAReplacedConnectionIsNoEvidence(t *testing.T) {
	s := newScene(t)
	s.both(1, Listed)
	s.note(2, "a", 1, Offered)
	s.join(3, bob)
	s.join(2, bob) // delayed by the outage
	s.both(3, Listed)
	s.expect("sent 1, had 3")
	s.note(2, "a", 1, Offered, Failed, Closed)
	s.expect("sent 1, had 3")
}

func TestAReplacementGetsTimeForItsOtherGroups(t *testing.T) {
	s := newScene(t)
	s.both(1, Listed)
	s.both(2, Listed)
	s.Look(s.now, View{Peers: []Peer{bob}})
	s.now = s.now.Add(time.Hour)
	s.split = func(path string) Name { return Name{Group: path[:1], Name: path[1:]} }
	note := func(link uint64, path string, kind Kind) {
		s.Note(s.now, &Fact{Kind: kind, Conn: Conn{link, true}, Client: bob.ID.String(), Path: path})
	}
	note(1, "G", Subscribed)
	note(1, "H", Subscribed)
	s.note(0, "Hc", 1, Published)
	note(2, "G", Subscribed)
	note(2, "", Idle)
	s.expectAfter(connectTimeout, "sent 0, had 4; bob left without confirming c; nobody has c")
}

func TestResultsCannotBeForged(t *testing.T) {
	s := newScene(t)
	s.both(1, Stored) // without an offer
	s.note(1, "b", 2, Offered)
	s.note(1, "b", 1, Stored)
	s.note(1, "b", 3, Stored)
	s.both(1, Offered, Declined)
	s.both(2, Offered, Closed)
	s.join(3, Peer{ID: bob.ID, Key: curve.Key{1}, Name: "bob"})
	s.both(3, Offered, Stored, Stored)
	s.expect("sent 2, had 0; bob left without confirming a and 1 more")
}

func TestNewPeersGetTimeToSubscribe(t *testing.T) {
	s := newScene(t)
	s.both(1, Listed)
	s.both(2, Listed)
	s.Look(s.now, View{Peers: []Peer{ann}, ConnectTime: s.wait.Discovery})
	s.expectAfter(s.wait.Discovery+answerTime, "sent 0, had 4")
	s.Look(s.now, View{Peers: []Peer{{Name: "late and unrelated"}}})
	s.expect("sent 0, had 4")
	s.Look(s.now, View{Peers: []Peer{{ID: zre.ID{3}, Name: "cy", IsReceiver: true}}})
	s.expectAfter(answerTime, "sent 0, had 4")
	s.Pin(&s.wait)
	s.expectAfter(connectTimeout-answerTime, "sent 0, had 4; cy did not connect to fetch the files")
}

func TestAPinnedWaitIgnoresLaterWork(t *testing.T) {
	s := newScene(t)
	s.Pin(&s.wait)
	s.both(1, Offered)
	s.note(0, "c", 3, Published)
	s.note(1, "a", 4, Published, Offered)
	s.both(1, Stored)
	s.note(2, "a", 4, Offered, Stored)
	s.expectAfter(idleTimeout, "sent 3, had 0; bob has not confirmed b")
	s.note(2, "b", 2, Offered, Stored)
	s.expect("sent 4, had 0")
}

func TestDepartedReceiversAreLimited(t *testing.T) {
	s := newScene(t)
	for i := range maxDeparted + 5 {
		s.join(3, Peer{ID: zre.ID{3, byte(i), byte(i >> 8)}})
		s.note(3, "a", 1, Offered, Closed)
	}
	check.Equal(t, "rows", len(s.rows), maxDeparted+2)
	check.Equal(t, "forgotten failures", s.Summarize(s.now, &s.wait).Forgotten, 5)
}

func TestAResultIsAboutOneVersionAtOneNode(t *testing.T) {
	s := newScene(t)
	a, digest := Name{Name: "a"}, strings.Repeat("0", 64)
	s.both(1, Offered, Failed)
	result := func(digest string) string { return fmt.Sprint(s.Result(ann.Identity, File{a.Group, a.Name, digest})) }
	check.Equal(t, "both files are rejected", s.Summarize(s.now, &s.wait).IsRejected, true)
	s.Confirm(ann.Identity, File{a.Group, a.Name, "another version"})
	s.Confirm(Identity{}, File{a.Group, a.Name, digest})
	check.Equal(t, "the failure", result(digest), fmt.Sprint(Failed, "disk full"))
	check.Equal(t, "another version", result("other"), "0")
	s.Confirm(ann.Identity, File{a.Group, a.Name, digest})
	check.Equal(t, "ann has it", s.HasStored(ann.Identity, a), true)
	check.Equal(t, "a stranger has it", s.HasStored(Identity{}, a), false)
	check.Equal(t, "ann has an unknown file", s.HasStored(ann.Identity, Name{}), false)
}

func TestProgressAndLatencyEarnMoreTimeToReconnect(t *testing.T) {
	s := newScene(t)
	s.Look(s.now, View{Peers: []Peer{ann, bob}, ConnectTime: time.Second})
	s.now = s.now.Add(time.Hour)
	s.both(1, Listed)
	s.note(2, "a", 1, Offered, Closed)
	s.now = s.now.Add(time.Second)
	s.join(3, bob)
	s.note(3, "a", 1, Offered, Stored, Closed)
	s.expectAfter(connectTimeout+time.Second, "sent 1, had 2; bob left without confirming b")
}
