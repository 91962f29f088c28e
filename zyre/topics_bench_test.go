package zyre_test

import (
	"context"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// BenchmarkTopicRoundTrip compares the round trip of a 64 B message over topics with that over whispers.
func BenchmarkTopicRoundTrip(b *testing.B) {
	b.Run("topic", benchmarkTopicRoundTrip)
	b.Run("whisper", benchmarkWhisperRoundTrip)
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
