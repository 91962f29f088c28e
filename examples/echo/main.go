// Command echo replies to every whisper with the same text. Run it, and whisper to it from a second
// terminal:
//
//	go run ./examples/echo
//	go run ./cmd/zyre whisper echo hello
package main

import (
	"context"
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

	// ctx is canceled by now, which would give Close only one second to send queued replies.
	closing, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	if err := node.Close(closing); err != nil {
		log.Print(err)
	}
}

// echo answers whispers until ctx ends or the node is closed. A second goroutine
// sends the answers, so that the receive loop never waits for a peer.
func echo(ctx context.Context, node *zyre.Node) {
	answers := make(chan zyre.Event, 1000)
	defer close(answers)
	go func() {
		for ev := range answers {
			send, cancel := context.WithTimeout(ctx, time.Second)
			if err := node.Whisper(send, ev.Peer, ev.Frames...); err != nil {
				log.Printf("cannot reply to %q: %v", ev.Name, err)
			}
			cancel()
		}
	}()
	for ev, err := range node.Events(ctx) {
		if err != nil {
			return
		}
		if ev.Kind != zyre.Whisper {
			continue
		}
		select {
		case answers <- ev:
		default:
			log.Printf("dropped the reply to %q: 1000 replies are already queued", ev.Name)
		}
	}
}
