package swarm

import (
	"net/netip"
	"slices"
	"testing"
)

// checkAnswer requests a piece as host n, on link n, and checks the answer and its holders.
func checkAnswer(t *testing.T, s *Share, n, piece int, need Need, want Answer, holders ...int) {
	t.Helper()
	got, others := s.Asked(uint64(n), host(n), piece, need)
	if got != want {
		t.Fatalf("host %d asks for piece %d with need %d: the answer is %d, want %d", n, piece, need, got, want)
	}
	if !slices.Equal(others, hosts(holders...)) {
		t.Fatalf("host %d is redirected to %v, want hosts %v", n, others, holders)
	}
}

func TestPublisherGivesOneCopyForEachNeed(t *testing.T) {
	s := NewShare(2, true)
	checkAnswer(t, s, 1, -1, First, Refuse)
	checkAnswer(t, s, 1, 2, First, Refuse)
	checkAnswer(t, s, 1, 0, First, Give)
	checkAnswer(t, s, 1, 0, First, Give) // a holder is not redirected to itself, or counted twice
	checkAnswer(t, s, 2, 0, First, Name, 1)
	checkAnswer(t, s, 2, 0, Again, Give)
	checkAnswer(t, s, 3, 0, Again, Name, 1, 2)
	checkAnswer(t, s, 3, 0, Must, Give)
	checkAnswer(t, s, 4, 0, First, Name, 2, 3)
	checkAnswer(t, s, 4, 1, First, Give)
}

func TestReceiverForwardsAPieceToTwoPeers(t *testing.T) {
	s := NewShare(2, false)
	checkAnswer(t, s, 1, 0, First, Wait)
	checkAnswer(t, s, 2, 0, First, Wait)
	checkAnswer(t, s, 3, 0, First, Name, 1, 2)
	checkAnswer(t, s, 3, 1, First, Wait)
	checkAnswer(t, s, 4, 1, First, Wait)
	if links := s.Got(0); !slices.Equal(links, []uint64{1, 2}) {
		t.Errorf("links %v wait for piece 0, want 1 and 2", links)
	}
	if links := s.Got(0); len(links) != 0 {
		t.Errorf("links %v still wait for piece 0", links)
	}
	if have := s.Have(); !slices.Equal(have, Set{1}) {
		t.Errorf("the set is %b, want only piece 0", have)
	}
	s.Gone(3)
	if links := s.Got(1); !slices.Equal(links, []uint64{4}) {
		t.Errorf("links %v wait for piece 1, want only the open link 4", links)
	}
}

func TestWaitingRequestsAreLimitedPerLink(t *testing.T) {
	s := NewShare(65, false)
	for piece := range 64 {
		checkAnswer(t, s, 1, piece, First, Wait)
	}
	checkAnswer(t, s, 1, 64, First, Refuse)
	checkAnswer(t, s, 2, 64, First, Wait)
}

func TestWithoutExcludesAHolderForOneLink(t *testing.T) {
	s := NewShare(1, true)
	for n := 1; n <= 3; n++ {
		checkAnswer(t, s, n, 0, Must, Give)
	}
	s.Without(4, host(3))
	s.Without(4, host(1))
	s.Without(4, host(9))
	checkAnswer(t, s, 4, 0, First, Name, 2)
	checkAnswer(t, s, 5, 0, First, Name, 2, 3)
	s.Gone(4)
	checkAnswer(t, s, 4, 0, First, Name, 2, 3)
}

func TestEightHoldersOfAPieceAreRemembered(t *testing.T) {
	s := NewShare(1, true)
	for n := 1; n <= 9; n++ {
		checkAnswer(t, s, n, 0, Must, Give)
	}
	for n := 3; n <= 9; n++ {
		s.Without(10, host(n))
	}
	checkAnswer(t, s, 10, 0, First, Name, 2)
}

func TestLeafIsNotAHolder(t *testing.T) {
	s := NewShare(1, true)
	s.Asked(1, Holder{Addr: netip.MustParseAddrPort("10.0.0.1:0")}, 0, First)
	checkAnswer(t, s, 2, 0, First, Give)
	if got := s.Holders(); !slices.Equal(got, hosts(2)) {
		t.Errorf("the holders are %v, want only host 2", got)
	}
}

func TestJoinIntroducesRecentReceivers(t *testing.T) {
	s := NewShare(1, true)
	for n := range MaxPeers + 2 {
		s.Join(host(n))
	}
	if got := s.Join(host(MaxPeers + 1)); !slices.Equal(got, hosts(sequence(1, MaxPeers)...)) {
		t.Errorf("the last receiver rejoins and gets %v, want the %d before it", got, MaxPeers)
	}
	if n := len(s.Holders()); n != MaxPeers+2 {
		t.Errorf("there are %d holders, want %d", n, MaxPeers+2)
	}
}

func TestHoldersAreLimited(t *testing.T) {
	s := NewShare(1, true)
	for n := range MaxSources + 1 {
		s.Asked(0, host(n), 0, Must)
	}
	if n := len(s.Holders()); n != MaxSources {
		t.Errorf("there are %d holders, want %d", n, MaxSources)
	}
}

func TestShareWithoutAPublisherRefusesMissingPieces(t *testing.T) {
	s := NewShare(2, false)
	s.Got(1)
	checkAnswer(t, s, 1, 0, First, Wait)
	checkAnswer(t, s, 2, 0, First, Wait)
	if lets := s.Alone(false); len(lets) != 0 {
		t.Errorf("with a publisher, %v are released", lets)
	}
	s.Gone(2)
	if lets := s.Alone(true); !slices.Equal(lets, []Let{{Link: 1, Piece: 0}}) {
		t.Errorf("without a publisher, %v are released, want link 1 for piece 0", lets)
	}
	checkAnswer(t, s, 3, 0, First, Lack)
	checkAnswer(t, s, 3, 1, First, Give)

	// The released peer is no longer a holder, which leaves room for one more.
	s.Alone(false)
	checkAnswer(t, s, 3, 0, First, Wait)
	checkAnswer(t, s, 4, 0, First, Name, 2, 3)
	if links := s.Got(0); !slices.Equal(links, []uint64{3}) {
		t.Errorf("links %v wait for piece 0, want only 3", links)
	}
}
