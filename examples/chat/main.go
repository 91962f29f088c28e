// Command chat is a minimal chat for the local network. It shouts each line that you type to the group
// CHAT, and prints what others type.
//
//	go run ./examples/chat alice
//
// Set ZYRE_INTERFACE=lo to keep it on this machine. For a full-featured chat, use "zyre chat".
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const group = "CHAT"

func main() {
	cfg := zyre.Config{Groups: []string{group}}
	if len(os.Args) > 1 {
		cfg.Name = os.Args[1]
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	node, err := zyre.Start(ctx, cfg)
	if err == nil {
		err = chat(ctx, node, os.Stdin, os.Stdout)
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "chat:", err)
		os.Exit(1)
	}
}

// chat sends and prints messages until ctx or the input ends, and then leaves the mesh.
func chat(ctx context.Context, node *zyre.Node, in io.Reader, out io.Writer) error {
	fmt.Fprintf(out, "You are %s. Press Ctrl-C to quit.\n", node.Name())

	ctx, done := context.WithCancel(ctx)
	go func() {
		defer done()
		for lines := bufio.NewScanner(in); lines.Scan(); {
			if err := node.Shout(ctx, group, lines.Bytes()); err != nil {
				fmt.Fprintln(out, "not sent:", err)
			}
		}
	}()
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break // ctx has ended
		}
		show(out, ev)
	}
	return goodbye(node)
}

// show prints one event. %q escapes control characters in untrusted text.
func show(out io.Writer, ev zyre.Event) {
	switch ev.Kind {
	case zyre.Join:
		if ev.Group == group {
			fmt.Fprintf(out, "* %q joined %q\n", ev.Name, ev.Group)
		}
	case zyre.Exit:
		fmt.Fprintf(out, "* %q left: %s\n", ev.Name, ev.Reason)
	case zyre.Shout, zyre.Whisper:
		for _, frame := range ev.Frames {
			fmt.Fprintf(out, "%q: %q\n", ev.Name, frame)
		}
	}
}

// goodbye flushes the queued messages, and tells the peers that this node is leaving.
func goodbye(node *zyre.Node) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return node.Close(ctx)
}
