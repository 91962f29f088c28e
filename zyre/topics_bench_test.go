package zyre_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// BenchmarkTopicRoundTrip compares the round trip of a 64 B message over topics with that over whispers.
func BenchmarkTopicRoundTrip(b *testing.B) {
	b.Run("topic", benchmarkTopicRoundTrip)
	b.Run("whisper", benchmarkWhisperRoundTrip)
}

// BenchmarkFilters adds filters to a subscription and closes it. Each step ends when a publisher has followed it.
func BenchmarkFilters(b *testing.B) {
	for _, filters := range []int{1, 1600, 16_000} {
		b.Run(fmt.Sprint(filters), func(b *testing.B) {
			nodes := zyretest.Mesh(b, 2)
			var adding, closing time.Duration
			awaitPublisher := func(topic string) {
				s := check.Must(nodes[0].Subscribe(topic))
				check.NoError(b, nodes[1].WaitSubscribers(b.Context(), topic, 1))
				check.NoError(b, s.Close())
			}
			awaitPublisher("ready")
			for b.Loop() {
				began := time.Now()
				s := check.Must(nodes[0].Subscribe("device/0/#"))
				for i := 1; i < filters; i++ {
					check.NoError(b, s.Add(fmt.Sprintf("device/%d/#", i)))
				}
				awaitPublisher("added")
				added := time.Now()
				check.NoError(b, s.Close())
				awaitPublisher("closed")
				adding += added.Sub(began)
				closing += time.Since(added)
			}
			b.ReportMetric(adding.Seconds()*1000/float64(b.N), "add-ms/op")
			b.ReportMetric(closing.Seconds()*1000/float64(b.N), "close-ms/op")
		})
	}
}

func benchmarkTopicRoundTrip(b *testing.B) {
	ctx := b.Context()
	nodes := zyretest.Mesh(b, 2)
	subscribe := func(subscriber, publisher *zyre.Node, topic string) *zyre.Subscription {
		s, err := subscriber.Subscribe(topic)
		if err == nil {
			err = publisher.WaitSubscribers(ctx, topic, 1)
		}
		if err != nil {
			b.Fatal(err)
		}
		return s
	}
	pings := subscribe(nodes[1], nodes[0], "ping")
	pongs := subscribe(nodes[0], nodes[1], "pong")
	go func() {
		for m, err := range pings.Messages(ctx) {
			if err == nil {
				nodes[1].Publish(ctx, "pong", m.Payload)
			}
		}
	}()
	payload := make([]byte, 64)
	for b.Loop() {
		err := nodes[0].Publish(ctx, "ping", payload)
		if err != nil {
			b.Fatal(err)
		}
		for _, err := range pongs.Messages(ctx) {
			if err != nil {
				b.Fatal(err)
			}
			break
		}
	}
}

func benchmarkWhisperRoundTrip(b *testing.B) {
	ctx := b.Context()
	nodes := zyretest.Mesh(b, 2)
	go func() {
		for echoOneWhisper(ctx, nodes[1]) == nil {
			continue
		}
	}()
	if err := nodes[0].Whisper(ctx, nodes[1].ID(), make([]byte, 64)); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if err := echoOneWhisper(ctx, nodes[0]); err != nil {
			b.Fatal(err)
		}
	}
}

func echoOneWhisper(ctx context.Context, n *zyre.Node) error {
	for {
		ev, err := n.Recv(ctx)
		if err != nil {
			return err
		}
		if ev.Kind == zyre.Whisper {
			return n.Whisper(ctx, ev.Peer, ev.Frames...)
		}
	}
}
