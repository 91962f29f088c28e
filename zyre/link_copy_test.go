package zyre

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// copyingHost counts the beacons that a node wants to reach hosts with a different netmask.
type copyingHost struct {
	transport
	broadcaster
	sent, copies atomic.Int32
}

func (h *copyingHost) broadcast(cfg beacon.Config, handler beacon.Handler) (_ broadcaster, err error) {
	h.broadcaster, err = h.transport.broadcast(cfg, handler)
	return h, err
}

func (h *copyingHost) SendToLink(payload []byte) {
	h.copies.Add(1)
	h.Send(payload)
}

func (h *copyingHost) Send(payload []byte) {
	h.sent.Add(1)
	h.broadcaster.Send(payload)
}

func TestRequestsAndAnswersReachOtherNetmasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		lan := newLAN()
		hosts := []*copyingHost{{transport: lan.host()}, {transport: lan.host()}}
		for i, host := range hosts {
			n := check.Must(start(t.Context(), Config{Interval: 30 * time.Second, Leaf: i == 1, Discard: true}, host))
			defer n.Close(t.Context())
			<-time.After(100 * time.Second)
		}
		gateway, leaf := hosts[0], hosts[1]
		requests := leaf.sent.Load()
		check.Equal(t, "copied requests", leaf.copies.Load(), requests)
		if got := gateway.copies.Load(); got < 2 || got > requests {
			t.Errorf("%d of %d beacons are copied, want only the answers to %d requests", got, gateway.sent.Load(), requests)
		}
	})
}
