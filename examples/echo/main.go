// Command echo replies to every whisper with the same text. Run it, and whisper to it from a second
// terminal:
//
//	go run ./examples/echo
//	go run ./cmd/zyre whisper echo hello
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"os/signal"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	node, err := zyre.Start(ctx, zyre.Config{Name: "echo"})
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("%s is ready; Ctrl-C stops it", node.Name())
	echo(ctx, node)

	// ctx is canceled by now, which would give Shutdown only one second to send queued replies.
	closing, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if err := node.Shutdown(closing); err != nil {
		log.Print(err)
	}
}

// echo answers whispers until ctx ends or the node is closed.
//
// If a client sends without ever reading, its queues fill up, and Whisper blocks. That delays the other
// clients too, until the node disconnects that one after 10 s (Config.SlowPeer).
func echo(ctx context.Context, node *zyre.Node) {
	for ev, err := range node.Events(ctx) {
		if err != nil {
			return
		}
		switch {
		case ev.Kind == zyre.Whisper:
			err := node.Whisper(ctx, ev.Peer, ev.Frames...)
			if err != nil && !errors.Is(err, zyre.ErrUnknownPeer) { // a client that has left needs no reply
				log.Printf("cannot reply to %q: %v", ev.Name, err)
			}
		case ev.Kind == zyre.Exit && ev.Reason != zyre.ReasonGoodbye:
			log.Printf("lost %q (%s), with %d unconfirmed replies", ev.Name, ev.Reason, ev.Lost)
		}
	}
}
