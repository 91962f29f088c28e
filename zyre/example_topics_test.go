package zyre_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// One node subscribes with a wildcard, and another publishes.
func ExampleNode_Subscribe() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Shutdown(ctx)
	defer bob.Shutdown(ctx)

	sub, err := bob.Subscribe("home/+/temperature")
	if err != nil {
		panic(err)
	}
	defer sub.Close()

	// The nodes have only just started, so alice does not know of the subscription yet.
	if err := alice.WaitSubscribers(ctx, "home/kitchen/temperature", 1); err != nil {
		panic(err)
	}
	if err := alice.Publish(ctx, "home/kitchen/temperature", []byte("21.5")); err != nil {
		panic(err)
	}

	for m, err := range sub.Messages(ctx) {
		if err != nil {
			panic(err)
		}
		fmt.Printf("%s from %s: %s\n", m.Topic, m.Name, m.Payload)
		break
	}
	// Output: home/kitchen/temperature from alice: 21.5
}

// A node also receives its own messages.
func ExampleNode_PublishJSON() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	cfg := onLoopback()
	cfg.Discard = true // this program reads no events
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		panic(err)
	}
	defer node.Shutdown(ctx)

	type door struct{ Open bool }
	sub, err := node.Subscribe("doors/#")
	if err != nil {
		panic(err)
	}
	if err := node.PublishJSON(ctx, "doors/front", door{Open: true}); err != nil {
		panic(err)
	}

	for m, err := range sub.Messages(ctx) {
		var d door
		if err == nil {
			err = m.Decode(&d)
		}
		fmt.Println(m.Topic, d.Open, err)
		break
	}
	// Output: doors/front true <nil>
}

func ExampleNode_WatchPeers() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	alice, bob := startTwo(ctx)
	defer alice.Shutdown(ctx)

	for ev, err := range alice.WatchPeers(ctx) {
		if err != nil {
			panic(err)
		}
		fmt.Println(ev.Kind, ev.Name)
		if ev.Kind == zyre.Exit {
			break
		}
		bob.Shutdown(ctx)
	}
	// Output:
	// ENTER bob
	// EXIT bob
}

// Drain lets a loop finish the messages that have already arrived.
func ExampleSubscription_Drain() {
	ctx := context.Background()
	node, err := zyre.Start(ctx, onLoopback())
	if err != nil {
		panic(err)
	}
	defer node.Shutdown(ctx)

	sub, err := node.Subscribe("orders")
	if err != nil {
		panic(err)
	}
	for _, order := range []string{"tea", "coffee"} {
		if err := node.Publish(ctx, "orders", []byte(order)); err != nil {
			panic(err)
		}
	}

	sub.Drain() // A server would call this when it gets a signal.
	for m, err := range sub.Messages(ctx) {
		if err != nil {
			fmt.Println(err)
			break
		}
		fmt.Printf("%s\n", m.Payload)
	}
	// Output:
	// tea
	// coffee
	// zyre: the subscription is closed
}

// A short program publishes one message to the subscribers that are online.
func ExampleNode_WaitDiscovery() {
	ctx := context.Background()
	node, err := zyre.Start(ctx, zyre.Config{Discard: true})
	if err != nil {
		panic(err)
	}
	defer node.Shutdown(ctx)

	switch err := node.WaitDiscovery(ctx); {
	case errors.Is(err, zyre.ErrUnconfirmed):
		fmt.Println("warning:", err) // The other nodes still get the message.
	case err != nil:
		panic(err)
	}
	if err := node.Publish(ctx, "builds/main", []byte("passed")); err != nil {
		panic(err)
	}
}
