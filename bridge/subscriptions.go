package bridge

import (
	"errors"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// subscriptions are the engine's NATS subscriptions. The client restores them when it reconnects, and
// the bridge does so when it replaces the client.
type subscriptions struct {
	nc  *nats.Conn // nil before the first session
	all []*subscription
}

type subscription struct {
	calls.Subscription
	active *nats.Subscription // nil if the client has none
}

func (b *Bridge) useClient(nc *nats.Conn) {
	if nc == b.subscriptions.nc {
		return
	}
	b.subscriptions.nc = nc
	for _, sub := range b.subscriptions.all {
		b.activate(sub)
	}
}

func (b *Bridge) subscribe(wanted calls.Subscription) {
	sub := &subscription{Subscription: wanted}
	b.subscriptions.all = append(b.subscriptions.all, sub)
	if b.subscriptions.nc != nil {
		b.activate(sub)
	}
}

func (b *Bridge) activate(sub *subscription) {
	nc := b.subscriptions.nc
	var err error
	if sub.Shouts {
		sub.active, err = nc.ChanSubscribe(sub.Subject, b.fromServer)
	} else {
		sub.active, err = nc.QueueSubscribe(sub.Subject, sub.Queue, func(m *nats.Msg) {
			b.do(func(now mono.Time) { b.received(now, m) })
		})
	}
	isInbox := strings.HasSuffix(sub.Subject, ".>")
	if err == nil && isInbox {
		err = sub.active.SetPendingLimits(-1, -1) // Credit limits the responses, and no piece may be dropped.
	}
	if !nc.IsClosed() {
		b.report("subscribe", err)
	}
}

// unsubscribe cancels a subscription. Requests that are in flight still get an answer.
func (b *Bridge) unsubscribe(subject string) {
	b.subscriptions.all = slices.DeleteFunc(b.subscriptions.all, func(sub *subscription) bool {
		if sub.Subject != subject {
			return false
		}
		if sub.active == nil {
			return true
		}
		if err := sub.active.Drain(); !errors.Is(err, nats.ErrConnectionClosed) {
			b.report("unsubscribe", err)
		}
		return true
	})
}
