package zyre_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestDrainKeepsWhatIsQueued(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		drained, other := sub.subscribe(t, "a"), sub.subscribe(t, "a")
		pub.publish(t, "a", "1", "2")
		check.NoError(t, pub.Flush(t.Context()))
		check.NoError(t, errors.Join(drained.Drain(), drained.Drain()))
		pub.publish(t, "a", "3")
		wantMessages(t, other, "a=1 a=2 a=3")
		check.Equal(t, "Add fails", errors.Is(drained.Add("b"), zyre.ErrClosed), true)

		count, err := lastError(t.Context(), drained)
		check.Equal(t, "messages after Drain", count, 2)
		check.Equal(t, "the loop ends with ErrClosed", errors.Is(err, zyre.ErrClosed), true)
		check.Equal(t, "delivered messages", sub.Stats().Topics.Delivered, 5)
	})
}

func TestDrainWakesAReaderAndUnsubscribes(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, _ *zyretest.LAN, pub, sub *topicHost) {
		s := sub.subscribe(t, "a")
		pub.publish(t, "a", "1")
		time.AfterFunc(time.Second, func() { s.Drain() })
		_, err := lastError(t.Context(), s)
		check.Equal(t, "the loop ends with ErrClosed", errors.Is(err, zyre.ErrClosed), true)
		time.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		check.Equal(t, "the publisher has a subscriber", pub.WaitSubscribers(ctx, "a", 1) == nil, false)
	})
}
