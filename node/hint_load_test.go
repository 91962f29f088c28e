package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// hintedPeers returns n peers that are known only by hints, the newest first.
func hintedPeers(n int) (peers []*peer) {
	for i := range n {
		p := newPeer(zre.ID{byte(i + 1)})
		p.addrs.hints = []hint{{source: gossipSource, at: mono.Time(n - i)}}
		peers = append(peers, p)
	}
	return peers
}

func TestHintLoadEvictsOnlyTheOldestPeerThatHasFailed(t *testing.T) {
	h := newHintLoad(&Config{Limits: Limits{Peers: 6}})
	peers := hintedPeers(3)
	if _, ok := h.admit(10, peers); ok {
		t.Error("hints may fill more than half of Limits.Peers")
	}
	peers[0].dial.failure = &Attempt{Failed: "refused"}
	peers[1].dial.failure = &Attempt{Failed: "refused"}
	later := mono.Time(10).Add(hintDialDelay)
	if _, ok := h.admit(later-1, peers); ok {
		t.Error("a burst of hints causes a scan for each")
	}
	if evicted, _ := h.admit(later, peers); evicted != peers[1] {
		t.Error("the oldest peer that has failed is not evicted")
	}
	if evicted, _ := h.admit(later, peers[:2]); evicted != nil {
		t.Error("a peer is evicted although there is room")
	}
}

func TestHintLoadLimitsOnlyTheDialsOfUnconfirmedPeers(t *testing.T) {
	h := newHintLoad(&Config{})
	peers := hintedPeers(maxHintDials + 1)
	for i, p := range peers[:maxHintDials] {
		if !h.mayDial(0, p, peers) {
			t.Fatalf("dial %d is refused", i+1)
		}
		h.countDial(p)
	}
	last := peers[maxHintDials]
	if h.mayDial(0, last, peers) {
		t.Error("a dial over the limit is allowed")
	}
	if last.dial.nextAt != mono.Time(hintDialDelay) {
		t.Errorf("the refused dial is due at %s", last.dial.nextAt)
	}
	last.recv.helloReceived = true
	if !h.mayDial(0, last, peers) {
		t.Error("a peer that has sent HELLO must wait for hints")
	}
}

func TestHintLoadCountsTheDialsInProgressAtEachInstant(t *testing.T) {
	h := newHintLoad(&Config{})
	peers := hintedPeers(maxHintDials + 1)
	waiting := peers[maxHintDials]
	for _, p := range peers[:maxHintDials] {
		p.mailbox = &mailbox{}
	}
	if h.mayDial(1, waiting, peers) {
		t.Error("dials that have started earlier do not count")
	}
	peers[0].mailbox.open = true
	if !h.mayDial(2, waiting, peers) {
		t.Error("a dial that has connected still counts")
	}
}

func TestHintLoadRetriesSlowlyOnlyWhileThereAreManyHints(t *testing.T) {
	h := newHintLoad(&Config{})
	peers := hintedPeers(manyHints + 1)
	p := peers[0]
	h.mayDial(0, p, peers)
	if at := h.retryAt(0, p); at <= mono.Time(manyHintsBackoff-hintDialDelay) {
		t.Errorf("among many hints, the retry is already at %s", at)
	}
	h.mayDial(1, p, peers[:manyHints])
	if at := h.retryAt(0, p); at != mono.Time(p.dial.backoff) {
		t.Errorf("among fewer hints, the retry is at %s, want %s", at, p.dial.backoff)
	}
}
