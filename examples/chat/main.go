// Command chat is a chat for everybody on the local network, as small as it
// gets: what you type is shouted to the group CHAT, what others type is shown.
//
//	go run ./examples/chat alice
//
// ZYRE_INTERFACE=lo keeps it on this computer. "zyre chat" is the grown-up one.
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

// chat talks until ctx or the input ends, and leaves the mesh.
func chat(ctx context.Context, node *zyre.Node, in io.Reader, out io.Writer) error {
	fmt.Fprintf(out, "You are %s. Ctrl-C leaves.\n", node.Name())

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

// show prints one event. %q keeps foreign text from steering the terminal.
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

// goodbye flushes what was typed last and tells the others.
func goodbye(node *zyre.Node) error {
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Second)
	defer cancel()
	return node.Close(ctx)
}
