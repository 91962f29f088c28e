// Roundtrip is one end of a benchmark that sends a 64 B message back and forth between two processes.
// ../bench-zenoh.sh runs it.
//
//	roundtrip topic|whisper echo ENDPOINT          listens, and returns each message, until it is ended
//	roundtrip topic|whisper ping ENDPOINT COUNT    connects, and prints the median round trip in microseconds
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const (
	size   = 64
	warmUp = 500
)

var errUsage = errors.New("usage: roundtrip topic|whisper (echo ENDPOINT | ping ENDPOINT COUNT)")

// A channel exchanges messages with the other process.
type channel struct {
	send    func([]byte) error
	receive func() ([]byte, error)
}

var transports = map[string]func(ctx context.Context, n *zyre.Node, other string) (channel, error){
	"topic":   openTopics,
	"whisper": openWhispers,
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}

func run(args []string) error {
	echoes := len(args) == 3 && args[1] == "echo"
	pings := len(args) == 4 && args[1] == "ping"
	hasMode := echoes || pings
	if !hasMode || transports[args[0]] == nil {
		return errUsage
	}
	ctx, cancel := context.WithCancel(context.Background()) // as in applications, waits can be canceled
	defer cancel()
	cfg := zyre.Config{Name: args[1], Interface: "lo", BeaconPort: -1}
	other := "ping"
	if echoes {
		cfg.Listen = args[2]
	} else {
		cfg.Peers = []string{"tcp://" + args[2]}
		other = "echo"
	}
	n, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer n.Close(ctx)
	c, err := transports[args[0]](ctx, n, other)
	if err != nil {
		return err
	}
	if echoes {
		return echo(c)
	}
	count, err := strconv.Atoi(args[3])
	if err != nil || count < 1 {
		return errUsage
	}
	return ping(c, count)
}

// openTopics uses the name of each node as the topic that it subscribes to.
func openTopics(ctx context.Context, n *zyre.Node, other string) (channel, error) {
	s, err := n.Subscribe(n.Name())
	if err != nil {
		return channel{}, err
	}
	send := func(payload []byte) error { return n.Publish(ctx, other, payload) }
	receive := func() ([]byte, error) {
		for m, err := range s.Messages(ctx) {
			return m.Payload, err
		}
		return nil, zyre.ErrClosed
	}
	return channel{send, receive}, n.WaitSubscribers(ctx, other, 1)
}

func openWhispers(ctx context.Context, n *zyre.Node, other string) (channel, error) {
	peer, err := n.WaitPeer(ctx, other)
	send := func(payload []byte) error { return n.Whisper(ctx, peer.ID, payload) }
	receive := func() ([]byte, error) {
		for {
			ev, err := n.Recv(ctx)
			if err != nil {
				return nil, err
			}
			if ev.Kind == zyre.Whisper {
				return ev.Frames[0], nil
			}
		}
	}
	return channel{send, receive}, err
}

func echo(c channel) error {
	for {
		payload, err := c.receive()
		if err != nil {
			return err
		}
		if err := c.send(payload); err != nil {
			return err
		}
	}
}

func ping(c channel, count int) error {
	payload := make([]byte, size)
	times := make([]time.Duration, warmUp+count)
	for i := range times {
		start := time.Now()
		if err := c.send(payload); err != nil {
			return err
		}
		if _, err := c.receive(); err != nil {
			return err
		}
		times[i] = time.Since(start)
	}
	times = times[warmUp:]
	slices.Sort(times)
	fmt.Printf("%.1f\n", times[count/2].Seconds()*1e6)
	return nil
}
