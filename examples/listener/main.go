// Command listener receives the files that nodes on the local network publish, saves them in a
// directory, and reports each one. It is a Go counterpart of the listener in the ZeroMQ Guide.
//
//	go run ./examples/listener inbox
//
// Set ZYRE_INTERFACE=lo to keep it on this machine. Use examples/sender to publish a file. For a
// full-featured receiver, use "zyre receive".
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

// listen receives files into the directory inbox until ctx ends.
func listen(ctx context.Context, cfg zyre.Config, inbox string, out io.Writer) error {
	if err := os.MkdirAll(inbox, 0o777); err != nil {
		return err
	}
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	show := log.New(out, "", 0) // safe for concurrent calls of Notify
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
	// A program must read its node's events, or set Config.Discard.
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break // ctx has ended
		}
		if ev.Kind == zyre.Enter {
			show.Printf("%q is here", ev.Name)
		}
	}
	return node.Shutdown(ctx) // stops the transfers in progress, and notifies all peers
}

// describe formats an event. %q escapes control characters in untrusted text.
func describe(ev content.Event) string {
	switch ev.Kind {
	case content.Delivered:
		return fmt.Sprintf("%q has sent %q: %d B, in %q", ev.Name, ev.File.Path, ev.File.Size, ev.Path)
	case content.Retracted:
		return fmt.Sprintf("%q has retracted %q", ev.Name, ev.File.Path)
	case content.Failed:
		return fmt.Sprintf("cannot receive %q from %q: %s", ev.File.Path, ev.Name, ev.Reason)
	}
	return ""
}
