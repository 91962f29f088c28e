// Command chat is a minimal chat for the local network. It shouts each line that you type to the group
// CHAT, and prints what others type.
//
//	go run ./examples/chat alice
//
// Set ZYRE_INTERFACE=lo to keep it on this machine. For a full-featured chat, use "zyre chat".
package main

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"unicode"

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
	fmt.Fprintf(out, "You are %s. Press Ctrl-C to quit.\n", printable(node.Name()))

	chatting, done := context.WithCancel(ctx)
	failure := make(chan error, 1)
	go func() {
		defer done()
		failure <- send(ctx, node, in)
	}()
	members := map[zyre.ID]bool{}
	for ev, err := range node.Events(chatting) {
		if err != nil {
			break // ctx or the input has ended
		}
		show(out, ev, members)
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
	// A new node has no peers yet, so its first lines would reach nobody.
	if err := node.WaitDiscovery(ctx); errors.Is(err, zyre.ErrUnconfirmed) {
		fmt.Fprintln(os.Stderr, "chat: warning:", err) // The others can still be reached.
	}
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

// show prints one event. It tracks the members of the group, because other programs enter and exit too.
func show(out io.Writer, ev zyre.Event, members map[zyre.ID]bool) {
	name := printable(ev.Name)
	text := printable(string(bytes.Join(ev.Frames, []byte(" "))))
	switch {
	case ev.Kind == zyre.Join && ev.Group == group:
		members[ev.Peer] = true
		fmt.Fprintf(out, "* %s joined\n", name)
	case ev.Kind == zyre.Leave && ev.Group == group, ev.Kind == zyre.Exit && members[ev.Peer]:
		delete(members, ev.Peer)
		fmt.Fprintf(out, "* %s left\n", name)
	case ev.Kind == zyre.Shout && ev.Group == group:
		fmt.Fprintf(out, "%s: %s\n", name, text)
	case ev.Kind == zyre.Whisper:
		fmt.Fprintf(out, "%s whispers: %s\n", name, text)
	}
}

// lineBreaks indents the further lines of a text, so that they cannot pass for another message.
var lineBreaks = strings.NewReplacer("\r\n", "\n\t", "\n", "\n\t", "\u2028", "\n\t", "\u2029", "\n\t")

// printable replaces the characters with which a peer could control the terminal, or reverse a line. It keeps the
// direction marks that Arabic and Hebrew text needs.
func printable(text string) string {
	const harmless = "\n\t\u061c\u200e\u200f"
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cc, unicode.Bidi_Control) && !strings.ContainsRune(harmless, r) {
			return unicode.ReplacementChar
		}
		return r
	}, lineBreaks.Replace(strings.TrimRight(text, "\r\n")))
}
