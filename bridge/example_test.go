package bridge_test

import (
	"context"
	"log"
	"log/slog"
	"os"
	"os/signal"
	"time"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/zyre"
)

// This program forwards the shouts of a group between Berlin and the other sites, and lets them call
// the service "print".
func ExampleConnect() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	node, err := zyre.Start(ctx, zyre.Config{Name: "bridge"})
	if err != nil {
		log.Fatal(err)
	}
	br, err := bridge.Connect(ctx, node, bridge.Config{
		URL: "nats://hub:4222", Site: "berlin", Groups: []string{"CHAT"}, Export: []string{"print"}, Logger: slog.Default(),
	})
	if err != nil {
		log.Fatal(err)
	}
	<-ctx.Done()

	// Calls in flight get a few seconds to finish.
	last, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	if err := br.Close(last); err != nil {
		log.Print(err)
	}
	if err := node.Close(last); err != nil {
		log.Print(err)
	}
}
