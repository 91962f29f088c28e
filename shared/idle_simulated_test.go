package shared

import (
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAnIdleMapDoesNotResendBoundEntries(t *testing.T) {
	simulate(t, func(s *scene) {
		const keys = 300
		owner := s.open(s.host("owner", 0))
		other := s.open(s.host("other", 0))
		for i := range keys {
			s.set(owner, strconv.Itoa(i), "open", Bound())
		}
		for i := range keys / 2 {
			s.must(owner.Delete(s.Context(), strconv.Itoa(i)))
		}
		time.Sleep(2 * time.Minute)
		before := owner.node.Stats().Sent
		time.Sleep(2 * time.Minute)
		if sent := owner.node.Stats().Sent - before; sent >= keys/2 {
			s.Errorf("the idle owner has sent %d messages", sent)
		}
		check.Equal(s, "keys", count(other, ""), keys/2)
	})
}
