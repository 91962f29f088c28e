package swarm

import (
	"strings"
	"testing"
	"time"
)

func TestPeersAreUsedOnlyWithoutAPublisher(t *testing.T) {
	d := newRedirected(t, 1)
	d.check("peers are introduced", d.peers(2, 3), "")
	d.publisher(9)
	d.check("one of two publishers is lost", d.lost(2), "")
	d.check("the last publisher is lost", d.lost(0), "dial 3, dial 4, look 1")
	d.check("the loss is reported twice", d.lost(0), "")
	d.check("another peer is introduced", d.peers(5), "dial 5")
	d.check("a peer connects", d.up(3), "look 3")
	d.check("the connection is reported twice", d.up(3), "")
	d.check("a peer is lost", d.lost(4), "")
	d.check("connected peers are polled", d.wait(time.Second), "look 1, look 3")
}

func TestKnownPeersAreLimited(t *testing.T) {
	d := newDownload(t, 1)
	for n := range 300 {
		d.peers(n + 1)
	}
	if n := strings.Count(d.lost(0), "dial"); n != 256 {
		t.Errorf("%d of 300 peers are dialed, want 256", n)
	}
	d.publisher(400)
	d.peers(401)
	d.check("the limit restarts with the next publisher", d.lost(257), "dial 258")
}

func TestHasSelectsTheSource(t *testing.T) {
	d := newOrphaned(t, 3, 2)
	d.check("a peer has two pieces", d.has(1, 0, 2), "ask 1:0, ask 1:2")
	d.got(1, 0)
	d.check("another peer has all", d.has(2, 0, 1, 2), "ask 2:1")
	d.got(2, 1)
	d.check("the first is lost", d.lost(1), "ask 2:2")
}

func TestHasIsIgnoredUnlessItWasRequested(t *testing.T) {
	d := newOrphaned(t, 1, 0)
	d.peers(1)
	d.check("a peer that is not connected yet", d.has(1, 0)+d.up(1), "look 1")

	d = newDownload(t, 2)
	d.elsewhere(0, 0, 1)
	d.elsewhere(0, 1, 2)
	d.up(1)
	d.check("while there is a publisher", d.has(1, 1), "")
}

func TestLatePieceIsRequestedFromMorePeers(t *testing.T) {
	d := newOrphaned(t, 1, 10)
	d.check("no peer has the piece", asks(d.wait(2*Late)), "")
	d.has(1, 0)
	d.wait(time.Second)
	for i := 2; i <= 10; i++ {
		d.check("another peer has it", d.has(i, 0), "")
	}
	d.check("the piece is late", asks(d.wait(time.Second)), "ask 2:0/must")
	d.check("the second peer gets the same time", asks(d.wait(time.Second)), "")
	d.check("the piece is late again", asks(d.wait(time.Second)), "ask 3:0/must")
	d.check("while data flows", asks(d.flow(time.Minute, fullSpeed)), "")
	d.wait(15 * Late)
	if !d.Asked(9, 0) {
		t.Error("the eighth extra peer was not asked")
	}
	if d.Asked(10, 0) {
		t.Error("a ninth extra peer was asked")
	}
	d.lost(1)
	d.lost(2)
	d.check("a new publisher gets an ordinary request", d.publisher(11), "ask 11:0")
}

func TestRefusedPiecesAreRetriedAtTheNextTick(t *testing.T) {
	d := newRedirected(t, 2)
	d.peers(5)
	d.publisher(2)
	d.lost(2)
	d.check("a holder refuses two pieces", d.lacks(1, 0)+d.lacks(1, 1), "")
	d.check("the publisher is told once", d.wait(time.Second), "without 0:1, ask 0:0, ask 0:1")
	d.got(0, 0)
	d.got(0, 1)
	d.check("the next tick", d.wait(time.Second), "")
}

func TestRefusalFreesTheWindow(t *testing.T) {
	d := newOrphaned(t, 2, 1)
	d.check("the only peer has both pieces", d.has(1, 0, 1), "ask 1:0")
	d.check("it refuses one", d.lacks(1, 0), "ask 1:1")
	d.got(1, 1)
	d.check("it has the piece after all", d.has(1, 0, 1), "ask 1:0")
}

func TestNewPublisherIsAskedOnlyForMissingPieces(t *testing.T) {
	d := newOrphaned(t, 2, 1)
	d.has(1, 0)
	d.got(1, 0)
	d.check("a publisher connects", d.publisher(2), "ask 2:1")
}

func TestStuckAfterPatienceWithoutProgress(t *testing.T) {
	d := newRedirected(t, 2)
	if d.Stuck(d.now.Add(time.Hour)) {
		t.Error("a download with a publisher is stuck")
	}
	for _, c := range []struct {
		name string
		do   func()
	}{
		{"the loss of the publisher", func() { d.lost(0) }},
		{"16 KiB of data", func() { d.Arriving(d.now, 1, 0, 16<<10) }},
		{"a piece", func() { d.got(1, 0) }},
	} {
		d.now = d.now.Add(time.Second)
		c.do()
		if d.Stuck(d.now.Add(Patience - 1)) {
			t.Errorf("stuck less than Patience after %s", c.name)
		}
		if !d.Stuck(d.now.Add(Patience)) {
			t.Errorf("not stuck Patience after %s", c.name)
		}
	}
}

func TestSetHasNoPieceBeyondItsEnd(t *testing.T) {
	if SetOf([]bool{0: true, 8: true}).Has(16) {
		t.Error("the set contains a piece beyond its end")
	}
}

func TestALostHolderIsDialedAgainWithoutAPublisher(t *testing.T) {
	d := newRedirected(t, 1)
	d.lost(1)
	d.check("the publisher is lost", d.lost(0), "dial 2")
	d.check("the holder connects", d.up(2), "look 2")
	d.check("it has the piece", d.has(2, 0), "ask 2:0")
	d.check("it is lost again", d.lost(2)+d.peers(1)+d.wait(time.Second), "")
}
