package eventqueue

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
)

// Between IsWanted and Offer, the connection has no reader. One that is resumed then can clear the target.
func TestOfferAfterTheTargetWasCleared(t *testing.T) {
	q := New(1, 1)
	var src Source
	src.SetTarget(&q.Handoff)
	q.Nominate(&src)
	check.Equal(t, "the connection is wanted", src.IsWanted(), true)
	src.SetTarget(nil)
	src.Offer(new(link.Conn))
	check.Equal(t, "the connection is left to receivers", q.IsAssigned(), false)
}
