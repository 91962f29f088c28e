// Command sender publishes a file to all nodes on the local network, and exits when they have
// stored it. It is a Go counterpart of the sender in the ZeroMQ Guide.
//
//	go run ./examples/sender holiday.mp4 films/holiday.mp4
//
// Set ZYRE_INTERFACE=lo to keep it on this machine. Use examples/listener to receive the file. For a
// full-featured publisher, use "zyre publish".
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

// send publishes a file under a name, and waits for its receivers.
func send(ctx context.Context, cfg zyre.Config, file, name string, out io.Writer) error {
	cfg.Discard = true // A program must read its node's events, or set this.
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
	if err := c.Flush(ctx); err != nil {
		return err
	}
	return node.Shutdown(ctx) // notifies all peers
}
