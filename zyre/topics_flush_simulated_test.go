package zyre_test

import (
	"context"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The flusher asks a peer for its filters, and is preempted. Subscribe wakes it because the answer is
// awaited. The answer arrives before the flusher continues, so it finds nothing to do, and ends.
func TestTopicsWorkAfterTheFlusherIsWokenInVain(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, gateway, device *topicHost) {
		link := zyretest.Link{Delay: 100 * time.Microsecond}
		lan.SetLink(gateway.host, device.host, link)
		lan.SetLink(device.host, gateway.host, link)
		commands := device.subscribe(t, "command")

		zyre.PauseNextCaller(gateway.Node)
		check.NoError(t, gateway.WaitSubscribers(t.Context(), "command", 0))
		synctest.Wait()
		readings := gateway.subscribe(t, "reading")

		device.publish(t, "reading", "21.5")
		wantMessages(t, readings, "reading=21.5")
		gateway.publish(t, "command", "on", "off")
		wantMessages(t, commands, "command=on command=off")
	})
}

// Retained values wait for the window of the link. When it opens, the flusher must not wait for its next poll.
func TestWaitingValuesAreSentAsSoonAsTheWindowOpens(t *testing.T) {
	withTopicHosts(t, zyre.Config{}, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
		link := zyretest.Link{Delay: time.Millisecond}
		lan.SetLink(pub.host, sub.host, link)
		lan.SetLink(sub.host, pub.host, link)
		const values = 200
		for i := range values {
			pub.retain(t, strconv.Itoa(i), strings.Repeat("x", 10_000))
		}
		s := sub.subscribe(t, "#")
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		defer cancel()
		received := 0
		for _, err := range s.Messages(ctx) {
			if err == nil {
				received++
			}
		}
		check.Equal(t, "values received before the first poll", received, values)
	})
}
