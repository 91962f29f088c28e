package zyre

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/diagnosis/reach"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// codes returns the codes of a node's findings.
func codes(n *Node) []string {
	var list []string
	for _, f := range n.Diagnose().Findings {
		list = append(list, f.Code)
	}
	return list
}

func TestDiagnose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Cluster: "blue"})
		bob := l.start(t, Config{Name: "bob"})
		carol := l.start(t, Config{Name: "carol", Cluster: "red"})
		awaitConnected(t, alice, bob)
		<-time.After(4 * time.Second)
		r := alice.Diagnose()
		i := slices.IndexFunc(r.Peers, func(p PeerReport) bool { return p.ID == carol.ID() })
		if i < 0 || r.Peers[i].State != stateRefused || r.Peers[i].Cluster != "red" || r.Peers[i].Name != "carol" || len(r.Peers[i].Heard) != 1 {
			t.Fatalf("carol is not told as refused: %+v", r.Peers)
		}
		i = slices.IndexFunc(r.Peers, func(p PeerReport) bool { return p.ID == bob.ID() })
		if p := r.Peers[i]; p.State != "READY" || !p.ReachesUs || !p.Reached || p.Error != "" {
			t.Errorf("bob: %+v", p)
		}
		if i := slices.IndexFunc(r.Findings, func(f Finding) bool { return f.Code == findCluster }); i < 0 || r.Findings[i].Peer != carol.ID() {
			t.Errorf("findings %+v", r.Findings)
		}
		if r.Name != "alice" || r.Cluster != "blue" || r.Uptime < 4*time.Second || r.Beacon.Heard == 0 {
			t.Errorf("%+v", r)
		}
	})
}

// Diagnose explains a peer that sends beacons but does not listen, and one that uses
// security.
func TestDiagnoseStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLAN().start(t, Config{})
		from := netip.MustParseAddrPort("10.0.0.77:5670")
		for range 5 {
			for _, b := range []zre.Beacon{
				{ID: ID{0: 0xA0}, Port: 5000},
				{ID: ID{0: 0xC0}, Port: 5001, Secure: true, Key: [32]byte{1}},
			} {
				beaconHandler{hooks.RefTo(n)}.Heard(beacon.Packet{Data: b.Append(nil), From: from, Interface: 1})
			}
			beaconHandler{hooks.RefTo(n)}.Heard(beacon.Packet{Data: []byte("what is this?"), From: from, Interface: 1})
			<-time.After(time.Second)
		}
		r := n.Diagnose()
		if got := codes(n); !slices.Contains(got, reach.Refused) || !slices.Contains(got, findSecureBeacon) || !slices.Contains(got, findForeign) {
			t.Errorf("found %v\n%+v", got, r.Peers)
		}
		if f := r.Beacon.Foreign; len(f) != 1 || f[0].Count != 5 || f[0].LastFrom != from.String() {
			t.Errorf("foreign %+v", f)
		}
		i := slices.IndexFunc(r.Troubles, func(t Trouble) bool { return t.Text == node.NoteSecureBeacon })
		if i < 0 || r.Troubles[i].Count != 5 || r.Troubles[i].Last.Sub(r.Troubles[i].First) != 4*time.Second {
			t.Errorf("troubles %+v", r.Troubles)
		}
	})
}

func TestSightingsAreBounded(t *testing.T) {
	var s diagCounters
	for i := range 1000 {
		id := ID{0: byte(i), 1: byte(i >> 8)}
		s.noted(mono.Time(i), []node.Note{{Peer: id, Text: "x", Info: string(make([]byte, 10_000))}})
		s.invalidPacket(mono.Time(i), &beacon.Packet{}, fmt.Errorf("kind %d", i))
		s.beacon(mono.Time(i), 1000-i)
	}
	if len(s.notes) != maxNoteRecords || len(s.foreign) != maxInvalidPackets || len(s.ifaces) != maxIfaces {
		t.Errorf("%d troubles, %d foreign, %d antennas", len(s.notes), len(s.foreign), len(s.ifaces))
	}
	last := s.notes[maxNoteRecords-1]
	if last.last != 999 || len(last.note.Info) != maxInfoBytes {
		t.Errorf("the last trouble is of %d, with %d bytes", last.last, len(last.note.Info))
	}
	if a := s.iface(1000); a.heard != 1 {
		t.Errorf("%+v", a)
	}
}
