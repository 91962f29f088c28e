// Command listener is a program of the Guide of ZeroMQ, in Go: it says which files the
// nodes of the local network have published, once they have arrived in a folder.
//
//	go run ./examples/listener inbox
//
// ZYRE_INTERFACE=lo keeps it on this computer. The other end is examples/sender;
// "zyre receive" is the grown-up one.
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: listener INBOX")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := listen(ctx, zyre.Config{}, os.Args[1], os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "listener:", err)
		os.Exit(1)
	}
}

// listen receives files in the folder inbox until ctx ends.
func listen(ctx context.Context, cfg zyre.Config, inbox string, out io.Writer) error {
	if err := os.MkdirAll(inbox, 0o777); err != nil {
		return err
	}
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	show := log.New(out, "", 0) // several peers' files arrive at a time
	_, err = content.Attach(node, content.Options{
		Inbox: inbox,
		Notify: func(ev content.Event) {
			if line := describe(ev); line != "" {
				show.Print(line)
			}
		},
	})
	if err != nil {
		return err
	}
	show.Printf("%s listens", node.Name())
	// A program has to receive the events of its node.
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break // ctx has ended
		}
		if ev.Kind == zyre.Enter {
			show.Printf("%q is here", ev.Name)
		}
	}
	return node.Shutdown(ctx) // ends the transfers in progress, and says goodbye to all peers
}

// describe says what has happened. %q keeps foreign text from steering the terminal.
func describe(ev content.Event) string {
	switch ev.Kind {
	case content.Delivered:
		return fmt.Sprintf("%q has sent %q: %d bytes, in %q", ev.Name, ev.File.Path, ev.File.Size, ev.Path)
	case content.Retracted:
		return fmt.Sprintf("%q has taken back %q", ev.Name, ev.File.Path)
	case content.Failed:
		return fmt.Sprintf("%q of %q has not arrived: %s", ev.File.Path, ev.Name, ev.Reason)
	}
	return ""
}
