// Command lobby uses a shared map to show who is in a room and what is on its message board. Start it in
// several terminals, or on several machines. Type a key and a text to post an entry, or only the key to
// remove it:
//
//	go run ./examples/lobby ann
//	topic lunch at one
//	topic
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"strings"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	cfg := zyre.Config{Discard: true}
	if len(os.Args) > 1 {
		cfg.Name = os.Args[1]
	}
	node, err := zyre.Start(ctx, cfg)
	if err != nil {
		log.Fatal(err)
	}
	defer node.Shutdown(ctx)
	if err := enter(ctx, node, os.Stdin, os.Stdout); err != nil {
		log.Println(err)
	}
}

func enter(ctx context.Context, node *zyre.Node, in io.Reader, out io.Writer) error {
	m, err := service.Of(node)
	if err != nil {
		return err
	}
	lobby, err := shared.Open(ctx, m, "lobby", shared.Options{})
	if err != nil {
		return err
	}

	// A bound entry is removed when this node leaves.
	if err := lobby.Set(ctx, "people/"+node.ID().String(), []byte(node.Name()), shared.Bound()); err != nil {
		return err
	}
	ctx, end := context.WithCancel(ctx)
	go func() {
		defer end()
		write(ctx, lobby, in)
	}()
	for c, err := range lobby.Watch(ctx, "") {
		person := strings.HasPrefix(c.Key, "people/")
		switch {
		case err != nil: // interrupted, or no more input
			return nil
		case person && c.New == nil:
			fmt.Fprintf(out, "%q has left\n", c.Old.Value)
		case person && c.Old == nil:
			fmt.Fprintf(out, "%q is here\n", c.New.Value)
		case c.New != nil:
			fmt.Fprintf(out, "%q: %q\n", c.Key, c.New.Value)
		case c.Old != nil:
			fmt.Fprintf(out, "%q was deleted\n", c.Key)
		}
	}
	return nil
}

// write reads lines from in. "KEY TEXT" sets an entry on the board, and "KEY" alone deletes it.
func write(ctx context.Context, lobby *shared.Map, in io.Reader) {
	lines := bufio.NewScanner(in)
	for lines.Scan() {
		key, text, more := strings.Cut(strings.TrimSpace(lines.Text()), " ")
		var err error
		if more {
			err = lobby.Set(ctx, "board/"+key, []byte(text))
		} else if key != "" {
			err = lobby.Delete(ctx, "board/"+key)
		}
		if err != nil {
			log.Println(err)
		}
	}
	if err := lines.Err(); err != nil {
		log.Println("the rest of the input was ignored:", err)
	}
}
