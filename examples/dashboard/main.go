// Command dashboard prints the temperatures that sensors publish, and who is online:
//
//	go run ./examples/dashboard
//	go run ./cmd/zyre pub home/kitchen/temperature 21.5
package main

import (
	"context"
	"log"
	"os"
	"os/signal"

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

	go func() {
		for ev, err := range node.WatchPeers(ctx) {
			if err == nil {
				out.Printf("%s %q", ev.Kind, ev.Name)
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
		var celsius float64
		if err := m.Decode(&celsius); err != nil {
			out.Print(err)
			continue
		}
		out.Printf("%s: %.1f °C", m.Topic, celsius)
	}
	return nil
}
