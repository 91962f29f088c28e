// Package post has the commands of letters: post and inbox.
package post

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/reach"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// NewPost returns the command "post".
func NewPost() *cobra.Command {
	flags := &cli.MeshFlags{Brief: true}
	var box string
	var wait, expires time.Duration
	cmd := &cobra.Command{
		Use:   "post PEER|@SERVICE TEXT...",
		Short: "Send a letter, which waits until its receiver is there",
		Long: `Keep a letter on disk until its receiver has it. PEER is an ID, or the name of a
node that this box has met; @SERVICE is any node that takes letters for it. The
words of TEXT are joined by blanks; "-" alone sends what standard input holds.

If the receiver is not there, the letter waits in the box. It is sent as soon as
both are there and a program has the box open: "zyre inbox", or the next "zyre
post".`,
		Example: `  zyre post ann "dinner at eight"
  zyre post @print - < page.txt`,
		Args: cli.Wants(2, -1, "PEER|@SERVICE TEXT..."),
		RunE: func(cmd *cobra.Command, args []string) error {
			body, err := cli.Content(cmd, args[1:])
			if err != nil {
				return err
			}
			l := letters.Letter{Body: body}
			if expires != 0 {
				l.Expires = time.Now().Add(expires)
			}
			path, err := boxFile(box)
			if err != nil {
				return err
			}
			known, err := address(&l, path, args[0])
			if err != nil {
				return err
			}
			if known { // perhaps another program has the box open
				if busy, err := letters.InUse(path); err != nil || busy {
					if err == nil {
						_, err = letters.Add(cmd.Context(), path, l)
					}
					if err == nil {
						cmd.Println("in the box: the program that has it open sends it")
					}
					return err
				}
			}
			return withBox(cmd, flags, path, func(ctx context.Context, b *letters.Box, m *service.Mesh, out *cli.Printer) error {
				if !known {
					peer, err := cli.AwaitPeer(ctx, m.Node(), out, args[0], wait)
					if err != nil {
						return fmt.Errorf("%w; use the ID for a receiver that this box has never met", err)
					}
					l.To = peer.ID
				}
				return send(ctx, b, m.Node(), out, l, wait)
			})
		},
	}
	addBox(cmd, &box)
	cli.DurationVar(cmd.Flags(), &wait, "wait", 3*time.Second, "`time` to wait for the receiver before the letter is left in the box")
	cli.DurationVar(cmd.Flags(), &expires, "expires", 0, "give up after this `time` (default: 30 days)")
	flags.Add(cmd)
	flags.CompleteFirst(cmd, cli.PeerNames)
	return cmd
}

// address sets the recipient of a letter, if it is known without asking the mesh.
func address(l *letters.Letter, box, to string) (known bool, err error) {
	if name, ok := strings.CutPrefix(to, "@"); ok {
		if err := service.CheckName(name); err != nil {
			return false, &cli.UsageError{Err: err}
		}
		l.Service = name
		return true, nil
	}
	if id, err := zyre.ParseID(to); err == nil {
		l.To = id
		return true, nil
	}
	l.To, known, err = letters.Find(box, to)
	return known, err
}

func send(ctx context.Context, b *letters.Box, node *zyre.Node, out *cli.Printer, l letters.Letter, wait time.Duration) error {
	key, err := b.Post(ctx, l)
	if err != nil {
		return err
	}
	isThere := func() bool {
		_, there := node.Peer(l.To)
		return there || l.Service != "" && len(node.PeersByGroup("@"+l.Service)) > 0
	}
	_ = cli.AwaitFirst(ctx, node, wait, isThere) // the letter waits in the box in any case
	if isThere() {
		wait += reach.ConnectTime(node)
	} else {
		wait = 0
	}
	short, cancel := whileSending(ctx, node, len(l.Body), wait)
	defer cancel()
	answer, err := b.Answer(short, key)
	state := letters.Done
	switch {
	case short.Err() != nil && err != nil:
		state, err = letters.Waiting, nil
		if isThere() {
			out.Linef("the receiver has not acknowledged the letter yet: it waits in the box")
		} else {
			out.Linef("the receiver is not connected: the letter waits in the box")
		}
	case err != nil:
		state = letters.Failed
	default:
		out.Linef("delivered%s", suffix(answer))
	}
	out.Object(struct {
		Type  string        `json:"type"`
		Key   string        `json:"key"`
		State letters.State `json:"state"`
	}{"LETTER", key, state})
	return err
}

// whileSending returns a context that ends after wait, not counting the time in which the
// pieces of a letter of size bytes leave. Repetitions of the letter do not prolong it forever.
func whileSending(ctx context.Context, node *zyre.Node, size int, wait time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(wait, cancel)
	left := size + size/8 // Each piece has a head.
	stop := node.Observe(zyre.Observer{Message: func(m zyre.Message) {
		if m.Sent && left > 0 {
			left -= m.Bytes
			timer.Reset(wait)
		}
	}})
	return ctx, func() {
		stop()
		timer.Stop()
		cancel()
	}
}

func suffix(answer []byte) string {
	if len(answer) == 0 {
		return ""
	}
	return ": " + cli.Escape(strings.TrimSpace(string(answer)))
}

func addBox(cmd *cobra.Command, box *string) {
	cli.PathVar(cmd.Flags(), box, "box", "`file` that keeps letters and this node's ID\n(default: zyre/letters.db in the user's configuration)")
}

// boxFile returns the path of the box, and creates the default folder.
func boxFile(path string) (string, error) {
	if path != "" {
		return path, nil
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", cli.Usagef("want --box FILE: %w", err)
	}
	dir = filepath.Join(dir, "zyre")
	return filepath.Join(dir, "letters.db"), os.MkdirAll(dir, 0o700)
}

// withBox starts a node with the ID of the box, and opens the box.
func withBox(cmd *cobra.Command, flags *cli.MeshFlags, path string, work func(context.Context, *letters.Box, *service.Mesh, *cli.Printer) error) error {
	id, err := letters.NodeID(path)
	if err != nil {
		return err
	}
	flags.ID = id
	return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *cli.Printer) error {
		logger, err := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
		if err != nil {
			return err
		}
		b, err := letters.Open(m, path, letters.Options{Logger: logger})
		if err != nil {
			return err
		}
		err = work(ctx, b, m, out)
		last, cancel := context.WithTimeout(context.Background(), cli.CloseTimeout)
		defer cancel()
		return errors.Join(err, b.Close(last))
	})
}
