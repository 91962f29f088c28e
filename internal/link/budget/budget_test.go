package budget

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

func member(n byte) fairshare.Owner { return fairshare.OwnerOf(curve.Key{n}, netip.Addr{}) }

func TestQuotaLeavesRoomForOthers(t *testing.T) {
	var q Quota
	takeAll := func(owner fairshare.Owner) (taken int) {
		for q.Take(owner, 20, 100) {
			taken++
		}
		return taken
	}
	for i, want := range []int{50, 25, 20, 5, 0} {
		if got := takeAll(member(byte(i + 1))); got != want {
			t.Errorf("owner %d took %d, want %d", i+1, got, want)
		}
	}
	q.Release(member(1))
	if got := takeAll(member(5)); got != 1 {
		t.Errorf("took %d after one was released", got)
	}
}

func TestPoolChoosesWhomToEvict(t *testing.T) {
	type share struct {
		owner byte
		bytes int64
	}
	for name, c := range map[string]struct {
		shares []share // the stalest first
		want   []int
	}{
		"one owner loses its stalest":         {[]share{{1, 400}, {1, 400}, {1, 400}}, []int{0}},
		"a hoarder pays before a slow sender": {[]share{{1, 600}, {3, 10}, {2, 150}, {2, 150}, {2, 150}}, []int{2}},
		"stalled keys pay before a large one": {[]share{{1, 300}, {2, 300}, {3, 300}, {4, 500}}, []int{0, 1}},
	} {
		p := NewPool(1000)
		var evicted []int
		for i, s := range c.shares {
			p.NewShare(member(s.owner), func() { evicted = append(evicted, i) }).Set(s.bytes)
		}
		if !slices.Equal(evicted, c.want) || p.Used() > p.Limit() {
			t.Errorf("%s: evicted %v, want %v; %d bytes are used", name, evicted, c.want, p.Used())
		}
	}
}

func TestAClosedShareHoldsNothing(t *testing.T) {
	p := NewPool(1000)
	s := p.NewShare(member(1), func() { t.Error("evicted") })
	s.Set(500)
	s.Close()
	s.Set(2000)
	if p.Used() != 0 {
		t.Errorf("%d bytes are used", p.Used())
	}
}
