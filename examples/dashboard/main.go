// Command dashboard prints the current temperature of each sensor that is online, even if it starts later:
//
//	go run ./cmd/zyre pub home/kitchen/temperature 21.5 --stay &
//	go run ./examples/dashboard
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"sync"

	"github.com/zyremesh/go-zyre/zyre"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, log.Default()); ctx.Err() == nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, out *log.Logger) error {
	node, err := zyre.Start(ctx, zyre.Config{Name: "dashboard", Discard: true})
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)

	// The ID of each topic's sensor. A restarted sensor keeps its name, and may be back before its old ID exits.
	var sensors sync.Map
	go func() {
		for ev, err := range node.WatchPeers(ctx) {
			for topic := range sensors.Range {
				if err == nil && ev.Kind == zyre.Exit && sensors.CompareAndDelete(topic, ev.Peer) {
					out.Printf("%s: offline", topic)
				}
			}
		}
	}()

	readings, err := node.Subscribe("home/+/temperature")
	if err != nil {
		return err
	}
	for m, err := range readings.Messages(ctx) {
		if err != nil {
			return err
		}
		sensors.Store(m.Topic, m.Peer)
		out.Printf("%s: %q", m.Topic, m.Payload) // empty if the sensor has cleared its value
	}
	return nil
}
