package node

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/zre"
)

// directPeer returns an entered go-zyre peer with a direct mailbox to 10.0.0.id. It is its own owner.
func directPeer(id byte) *peer {
	p := newPeer(zre.ID{id})
	p.session = sessionOpen
	p.mailbox = &mailbox{open: true, acceptsPreambles: true, remote: netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, 0, id}), 7)}
	p.path.lastOpened = p.mailbox
	p.charge.owner = fairshare.Owner(rune(id))
	return p
}

// wantPathMessages checks the verb, subject and receiver of each message. It shows the first byte of each ID.
func wantPathMessages(t *testing.T, when string, msgs []pathMessage, want ...string) {
	t.Helper()
	var got []string
	for _, m := range msgs {
		words := strings.Fields(m.text)
		got = append(got, fmt.Sprintf("%s %s to %02X", words[0], words[1][:2], m.to.id[0]))
	}
	if !slices.Equal(got, want) {
		t.Errorf("%s: got %q, want %q", when, got, want)
	}
}

func TestIntroducerIntroducesEachPairOnceButNeverTwoLeaves(t *testing.T) {
	r := introducer{isEnabled: true}
	peers := []*peer{directPeer(1), directPeer(2), directPeer(3)}
	peers[1].profile.isLeaf = true
	peers[2].profile.isLeaf = true
	for i, want := range [][]string{nil, {"peer 01 to 02", "peer 02 to 01"}, {"peer 01 to 03", "peer 03 to 01"}} {
		msgs, _ := r.introduce(peers[i], peers)
		wantPathMessages(t, fmt.Sprint("peer ", i+1), msgs, want...)
	}
}

func TestIntroducerDistinguishesALostRouteFromAnExit(t *testing.T) {
	r := introducer{isEnabled: true}
	peers := []*peer{directPeer(1), directPeer(2), directPeer(3)}
	for _, p := range peers {
		r.introduce(p, peers)
	}
	peers[0].mailbox.path = Relayed
	if r.forwards(peers[0]) {
		t.Error("a peer behind another relay is forwarded")
	}
	wantPathMessages(t, "without a direct route", r.withdraw(peers[0], peers), "unrouted 01 to 02", "unrouted 01 to 03")
	peers[2].session = sessionClosed
	wantPathMessages(t, "after an exit", r.withdraw(peers[2], peers), "gone 03 to 02")
}

func TestIntroducerPostponesAPeerUntilItsOwnerHasBudget(t *testing.T) {
	r := introducer{isEnabled: true}
	p := directPeer(1)
	var b budget
	b.chargeWork(0, p, fairshare.WorkBurst+time.Second, new(Effects))
	r.postpone(p)
	r.postpone(p)
	dueAt := r.tick(0, &b)
	if len(r.queued) != 0 {
		t.Fatal("the peer is queued while its owner is over budget")
	}
	r.tick(dueAt, &b)
	if !slices.Equal(r.queued, []*peer{p}) {
		t.Errorf("at %s, %d peers are queued, want 1", dueAt, len(r.queued))
	}
}
