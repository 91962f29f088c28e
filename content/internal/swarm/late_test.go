package swarm

import (
	"net/netip"
	"testing"
	"time"
)

// Two holders have taken every piece from the publisher, and send just enough to stay connected.
func TestAReceiverFallsBackToThePublisher(t *testing.T) {
	const count = 400
	w := newWorld(t, 1, count)
	publisher := w.peers[0]
	for range MaxHolders {
		slow := w.join(time.Hour)
		slow.up.pieceTime = Stall - time.Second
		slow.share.All()
		slow.fetch = NewFetch(nil, 0)
		for piece := range count {
			publisher.share.Asked(uint64(slow.number), slow.me, piece, Must)
		}
	}
	w.join(0)
	took := w.run()
	t.Logf("the publisher sends %d of %d pieces, in %s", publisher.sent, count, took)
	if took > insistAfter+time.Minute {
		t.Errorf("the download takes %s", took)
	}
}

func TestSecondCopiesAreCountedPerOwner(t *testing.T) {
	at := func(addr string, key byte) Holder {
		return Holder{Addr: netip.MustParseAddrPort(addr), Key: [32]byte{key}}
	}
	for name, c := range map[string]struct {
		first, second, asking Holder
		want                  Answer
	}{
		"two ports":             {at("10.0.0.6:1", 0), at("10.0.0.6:2", 0), at("10.0.0.2:1", 0), Give},
		"one key on two hosts":  {at("10.0.0.6:1", 1), at("10.0.0.7:1", 1), at("10.0.0.2:1", 2), Give},
		"two hosts":             {at("10.0.0.6:1", 0), at("10.0.0.7:1", 0), at("10.0.0.2:1", 0), Name},
		"two keys on one host":  {at("10.0.0.6:1", 1), at("10.0.0.6:2", 2), at("10.0.0.2:1", 3), Name},
		"all on one host":       {at("10.0.0.6:1", 0), at("10.0.0.6:2", 0), at("10.0.0.6:3", 0), Name},
		"all with the same key": {at("10.0.0.6:1", 1), at("10.0.0.7:1", 1), at("10.0.0.2:1", 1), Name},
	} {
		s := NewShare(1, true)
		s.Asked(1, c.first, 0, First)
		s.Asked(2, c.second, 0, Again)
		if got, _ := s.Asked(3, c.asking, 0, First); got != Name {
			t.Errorf("%s: the answer to a first request is %d, want a redirect", name, got)
		}
		if got, _ := s.Asked(3, c.asking, 0, Again); got != c.want {
			t.Errorf("%s: the answer to a second request is %d, want %d", name, got, c.want)
		}
	}
}
