//go:build linux && (amd64 || arm64)

package boxfile_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A lane is admitted while its reply is small. Its later replies must not use up the room that the
// receipts of other senders, and the box's own letters, need.
func TestGrowingRepliesDoNotStopAReceiver(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		echo := func(_ context.Context, d *letters.Delivery) ([]byte, error) { return d.Body, nil }
		gateway := newDevice(t, lan, "gateway", 300<<10, echo)
		sensor := newDevice(t, lan, "sensor", 3<<20, nil)
		greedy := newDevice(t, lan, "greedy", 8<<20, nil)
		sensor.post(1, ofSize(10))
		sensor.drain()
		_, err := gateway.box.Load().Post(t.Context(), letters.Letter{Service: "cloud", Body: make([]byte, 2000)})
		check.NoError(t, err)
		const lanes = 12
		for _, size := range []int{0, 30 << 10} {
			for lane := range lanes {
				greedy.post(1, func() letters.Letter { return letters.Letter{Lane: fmt.Sprint(lane), Body: make([]byte, size)} })
				time.Sleep(100 * time.Millisecond)
			}
		}
		sensor.post(1, ofSize(10))
		sensor.drain()
		greedy.drain()
		var handled atomic.Int64
		cloud := newDevice(t, lan, "cloud", 1<<20, nil)
		check.NoError(t, cloud.box.Load().Receive("cloud", replying(0, &handled)))
		gateway.drain()
		if handled.Load() != 1 {
			t.Errorf("%d letters of the gateway have arrived, want 1", handled.Load())
		}
	})
}

func TestADuplicateLearnsThatItsReplyWasNotKept(t *testing.T) {
	for _, size := range []int{0, 100, 64 << 10} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			var handled atomic.Int64
			gateway := newDevice(t, lan, "gateway", 140<<10, replying(size, &handled))
			mesh := meshtest.AddHost(lan, "sensor").Mesh
			key := service.Key(strings.Repeat("a", 32) + "-1")
			if reply, err := mesh.Call(t.Context(), "history", nil, key); len(reply) != size || err != nil {
				t.Fatalf("got %d bytes, %v, want %d", len(reply), err, size)
			}
			gateway.Stop()
			gateway.start()
			reply, err := mesh.Call(t.Context(), "history", nil, key)
			failure, _ := errors.AsType[*service.Failure](err)
			isLost := failure != nil && failure.Code == 413
			isKept := err == nil && len(reply) == size
			if fits := size <= 100; isKept != fits || isLost == fits || handled.Load() != 1 {
				t.Errorf("a reply of %d bytes is repeated as %d bytes, %v, after %d runs", size, len(reply), err, handled.Load())
			}
		})
	}
}
