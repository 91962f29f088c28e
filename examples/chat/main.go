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
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"

	"github.com/zyremesh/go-zyre/zyre"
)

const (
	group   = "CHAT"
	maxLine = 1 << 20 // bytes
)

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

	chatting, done := context.WithCancel(ctx)
	failure := make(chan error, 1)
	go func() {
		defer done()
		failure <- send(ctx, node, in)
	}()
	for ev, err := range node.Events(chatting) {
		if err != nil {
			break // ctx or the input has ended
		}
		show(out, ev)
	}
	// Close waits for as long as the peers accept the queued messages, or for a second after Ctrl-C.
	err := node.Close(ctx)
	if ctx.Err() != nil {
		return nil // the user has quit
	}
	return errors.Join(<-failure, err)
}

// send shouts each line of in.
func send(ctx context.Context, node *zyre.Node, in io.Reader) error {
	lines := bufio.NewScanner(in)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		if err := node.Shout(ctx, group, lines.Bytes()); err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("the rest of the input was not sent: %w", err)
	}
	return nil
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
