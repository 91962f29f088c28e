package natsbench

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/zyretest"
)

const payloadSize = 64

// topicLoad describes one benchmark: the number of receiving clients, and how many further
// subscriptions each has that match nothing.
type topicLoad struct{ receivers, unmatched int }

// startTopics sets up a load. Each receiver calls finished.Done after b.N messages, or after it has
// failed the benchmark because one was dropped.
type startTopics func(b *testing.B, load topicLoad, finished *sync.WaitGroup) (publish func([]byte) error)

func ourTopics(b *testing.B, load topicLoad, finished *sync.WaitGroup) func([]byte) error {
	ctx := context.Background()
	nodes := zyretest.Mesh(b, 1+load.receivers)
	for _, node := range nodes[1:] {
		for i := range load.unmatched {
			if _, err := node.Subscribe(fmt.Sprintf("home/+/other%d", i)); err != nil {
				b.Fatal(err)
			}
		}
		sub, err := node.Subscribe("home/+/temperature")
		if err != nil {
			b.Fatal(err)
		}
		go func() {
			defer finished.Done()
			received := 0
			for m, err := range sub.Messages(ctx) {
				if err != nil || m.Dropped > 0 {
					b.Errorf("after %d messages: %d dropped, error %v", received, m.Dropped, err)
					return
				}
				if received++; received == b.N {
					return
				}
			}
		}()
	}
	if err := nodes[0].WaitSubscribers(ctx, "home/kitchen/temperature", load.receivers); err != nil {
		b.Fatal(err)
	}
	return func(payload []byte) error { return nodes[0].Publish(ctx, "home/kitchen/temperature", payload) }
}

func natsTopics(b *testing.B, load topicLoad, finished *sync.WaitGroup) func([]byte) error {
	connect := startNATS(b)
	for range load.receivers {
		client := connect()
		for i := range load.unmatched {
			if _, err := client.Subscribe(fmt.Sprintf("home.*.other%d", i), func(*nats.Msg) {}); err != nil {
				b.Fatal(err)
			}
		}
		received := 0
		sub, err := client.Subscribe("home.*.temperature", func(*nats.Msg) {
			if received++; received == b.N {
				finished.Done()
			}
		})
		if err == nil {
			err = sub.SetPendingLimits(-1, -1) // so that the client drops nothing
		}
		if err == nil {
			err = client.Flush()
		}
		if err != nil {
			b.Fatal(err)
		}
	}
	publisher := connect()
	return func(payload []byte) error { return publisher.Publish("home.kitchen.temperature", payload) }
}

// BenchmarkTopics publishes 64 B messages as fast as possible. The time ends when every receiver has
// read every message.
func BenchmarkTopics(b *testing.B) {
	for _, load := range []topicLoad{{1, 0}, {1, 1000}, {10, 0}} {
		name := fmt.Sprintf("receivers=%d/unmatched=%d", load.receivers, load.unmatched)
		b.Run(name+"/ours", func(b *testing.B) { runTopics(b, load, ourTopics) })
		b.Run(name+"/nats", func(b *testing.B) { runTopics(b, load, natsTopics) })
	}
}

func runTopics(b *testing.B, load topicLoad, start startTopics) {
	var finished sync.WaitGroup
	finished.Add(load.receivers)
	publish := start(b, load, &finished)
	payload := make([]byte, payloadSize)
	done := make(chan struct{})
	go func() {
		finished.Wait()
		close(done)
	}()
	b.ResetTimer()
	for range b.N {
		if err := publish(payload); err != nil {
			b.Fatal(err)
		}
	}
	select {
	case <-done:
	case <-time.After(time.Minute):
		b.Fatal("not all messages were delivered")
	}
	b.StopTimer()
	b.ReportMetric(float64(b.N*load.receivers)/b.Elapsed().Seconds()/1e6, "Mdelivered/s")
}
