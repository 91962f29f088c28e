// Command sender is a program of the Guide of ZeroMQ, in Go: it publishes a file to all
// nodes of the local network, those that come later too, until Ctrl-C.
//
//	go run ./examples/sender holiday.mp4 films/holiday.mp4
//
// ZYRE_INTERFACE=lo keeps it on this computer. The other end is examples/listener;
// "zyre publish" is the grown-up one.
package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/zyre"
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: sender FILE NAME")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := send(ctx, zyre.Config{}, os.Args[1], os.Args[2], os.Stdout)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "sender:", err)
		os.Exit(1)
	}
}

// send publishes a file under a name until ctx ends.
func send(ctx context.Context, cfg zyre.Config, file, name string, out io.Writer) error {
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		return err
	}
	defer node.Shutdown(ctx)
	c, err := content.Attach(node, content.Options{})
	if err != nil {
		return err
	}
	if err := c.Publish(file, name); err != nil {
		return err
	}
	fmt.Fprintf(out, "%s publishes %q\n", node.Name(), name)
	// A program has to receive the events of its node.
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break // ctx has ended
		}
		if ev.Kind == zyre.Enter {
			fmt.Fprintf(out, "%q is here\n", ev.Name)
		}
	}
	return node.Shutdown(ctx) // ends the transfers in progress, and says goodbye to all peers
}
