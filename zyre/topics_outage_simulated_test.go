package zyre_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// outageMesh has a publisher with short queues, whose subscriber "far" is about to become unreachable.
type outageMesh struct {
	*testing.T
	lan             *zyretest.LAN
	pub, far, other *topicHost
}

// fill publishes until far has no room.
func (m *outageMesh) fill() {
	for range 2 { // The first ends when the outbox is full, which the flusher may then empty.
		m.pub.publishUntilBlocked(m.T, "far")
	}
}

// shout shouts after a Subscribe for whose filter far has no room.
func (m *outageMesh) shout(group string) {
	m.fill()
	m.pub.subscribe(m.T, strings.Repeat("x", 1000))
	check.NoError(m, m.pub.Shout(m.Context(), group))
}

func TestAnUnreachableSubscriberIsDisconnectedEarlyOnlyForOthers(t *testing.T) {
	for name, c := range map[string]struct {
		send           func(m *outageMesh)
		isDisconnected bool
	}{
		"only subscriber":    {func(m *outageMesh) { m.pub.publishBulk(m.T, "far", 20) }, false},
		"another subscriber": {func(m *outageMesh) { m.pub.publishBulk(m.T, "both", 20) }, true},
		"own subscription": {func(m *outageMesh) {
			m.pub.subscribe(m.T, "far")
			m.pub.publishBulk(m.T, "far", 20)
		}, true},
		"own link is down": {func(m *outageMesh) {
			m.lan.Partition(m.pub.host)
			m.pub.publishBulk(m.T, "both", 20)
		}, false},
		"publisher has given up": {func(m *outageMesh) { m.pub.publishUntilBlocked(m.T, "both") }, false},
		"short deadlines": {func(m *outageMesh) {
			for range 90 {
				ctx, cancel := context.WithTimeout(m.Context(), 100*time.Millisecond)
				m.pub.Publish(ctx, "both", make([]byte, 100_000))
				cancel()
				time.Sleep(100 * time.Millisecond)
			}
		}, true},
		"shout to the subscriber": {func(m *outageMesh) { m.shout("far") }, false},
		"shout to both":           {func(m *outageMesh) { m.shout("both") }, true},
	} {
		t.Run(name, func(t *testing.T) {
			withOutageMesh(t, func(m *outageMesh) {
				time.AfterFunc(20*time.Second, m.lan.Heal)
				c.send(m)
				time.Sleep(time.Minute)
				check.Equal(m, "a session has lost messages", m.pub.Stats().Lost > 0, c.isDisconnected)
			})
		})
	}
}

func TestCloseWaitsOnlySlowPeerForAnUnreachableSubscriber(t *testing.T) {
	withOutageMesh(t, func(m *outageMesh) {
		m.fill()
		start := time.Now()
		if err := m.pub.Close(m.Context()); !errors.Is(err, zyre.ErrUnconfirmed) || time.Since(start) > 12*time.Second {
			m.Errorf("Close returns %v after %v", err, time.Since(start))
		}
	})
}

func withOutageMesh(t *testing.T, test func(m *outageMesh)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := &outageMesh{T: t, lan: lan}
		m.pub = addTopicHost(lan, "pub", zyre.Config{Discard: true, Limits: zyre.Limits{QueueBytes: 1000}})
		m.far = addTopicHost(lan, "far", zyre.Config{Discard: true, Groups: []string{"far", "both"}})
		m.other = addTopicHost(lan, "other", zyre.Config{Discard: true, Groups: []string{"both"}})
		m.far.subscribe(t, "#")
		m.other.subscribe(t, "both")
		m.pub.subscribe(t, "start")
		m.far.publish(t, "start", "far asks for the filters of pub")
		check.NoError(t, m.pub.WaitSubscribers(t.Context(), "both", 2))
		time.Sleep(time.Second)
		lan.Partition(m.far.host)
		test(m)
	})
}
