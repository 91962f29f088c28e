package budget

import (
	"slices"
	"testing"
)

func TestStalledOwnersPayBeforeOneWithTwoMessages(t *testing.T) {
	p := NewPool(256 << 20)
	var evicted []byte
	shareOf := func(owner byte) *Share {
		return p.NewShare(member(owner), func() { evicted = append(evicted, owner) })
	}
	for owner := range byte(4) {
		shareOf(1 + owner).Set(55 << 20)
	}
	messages := []*Share{shareOf(9), shareOf(9)}
	for size := int64(1 << 20); size <= 64<<20; size += 1 << 20 {
		for _, s := range messages {
			s.Progress()
			s.Set(size)
		}
	}
	if want := []byte{1, 2}; !slices.Equal(evicted, want) {
		t.Errorf("evicted the owners %v, want %v", evicted, want)
	}
}
