package zyre_test

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// publishUntilBlocked leaves messages waiting for a slow subscriber.
func (h *topicHost) publishUntilBlocked(t *testing.T, topic string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	var err error
	for err == nil {
		err = h.Publish(ctx, topic, make([]byte, 1000))
	}
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Fatal(err)
	}
}

func TestCloseReportsASubscriberThatFailsWhileMessagesWait(t *testing.T) {
	for name, c := range map[string]struct {
		end  func(*zyretest.Host)
		want error
	}{
		"crash":     {(*zyretest.Host).Kill, zyre.ErrUnconfirmed},
		"power cut": {(*zyretest.Host).PowerOff, zyre.ErrUnconfirmed},
		"goodbye":   {(*zyretest.Host).Stop, nil}, // it wants no more messages
	} {
		t.Run(name, func(t *testing.T) {
			cfg := zyre.Config{Limits: zyre.Limits{QueueBytes: 4 << 10}}
			withTopicHosts(t, cfg, func(t *testing.T, lan *zyretest.LAN, pub, sub *topicHost) {
				s := sub.subscribe(t, "a")
				pub.publish(t, "a", "first")
				wantMessages(t, s, "a=first")
				lan.SetLink(pub.host, sub.host, zyretest.Link{Rate: 200_000})
				pub.publishUntilBlocked(t, "a")
				closed := make(chan error, 1)
				go func() { closed <- pub.Close(t.Context()) }()
				time.Sleep(time.Millisecond)
				c.end(sub.host)
				err := <-closed
				isNamed := err == nil || strings.Contains(err.Error(), "published messages were not sent to sub")
				if !errors.Is(err, c.want) || !isNamed || pub.Stats().Lost == 0 {
					t.Errorf("Close returned %v after %d lost messages, want %v after some", err, pub.Stats().Lost, c.want)
				}
			})
		})
	}
}
