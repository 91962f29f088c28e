package letterscmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/disk/durable"
	"github.com/zyremesh/go-zyre/internal/disk/filelock"
	"github.com/zyremesh/go-zyre/internal/disk/savefile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// pollTime is the time between two looks at a box that another program has open.
const pollTime = 20 * time.Millisecond

// errPosting says that another post has the box open, and will close it soon.
var errPosting = errors.New("another post has the box open")

// takeTurn takes the lock that a post has for as long as its node runs, and an inbox until it has
// opened the box. So only one node at a time has the ID of the box. The error is errPosting, or
// matches letters.ErrInUse if a program has the box open that stays.
func takeTurn(path string) (*os.File, error) {
	target, err := savefile.Store(path)
	if err != nil {
		return nil, err
	}
	turn, err := filelock.Beside(target + ".post")
	if errors.Is(err, filelock.ErrInUse) {
		return nil, errPosting
	}
	if err != nil {
		return nil, err
	}
	inUse, err := letters.InUse(path)
	if inUse {
		err = fmt.Errorf("%s: %w", path, letters.ErrInUse)
	}
	if err != nil {
		return nil, errors.Join(err, turn.Close())
	}
	return turn, nil
}

// awaitTurn is like takeTurn, but waits for posts.
func awaitTurn(cmd *cobra.Command, path string) (*os.File, error) {
	for polls := 1; ; polls++ {
		turn, err := takeTurn(path)
		if !errors.Is(err, errPosting) {
			return turn, err
		}
		if polls == int(time.Second/pollTime) {
			cmd.PrintErrf("waiting for a \"zyre post\" that has %s open\n", path)
		}
		if lifecycle.Pause(cmd.Context(), pollTime) != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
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
		return "", console.Usagef("want --box FILE: %w", err)
	}
	dir = filepath.Join(dir, "zyre")
	return filepath.Join(dir, "letters.db"), durable.MkdirAll(dir, 0o700)
}

// withBox starts a node with the ID of the box, and opens the box.
func withBox(cmd *cobra.Command, flags *cli.MeshFlags, path string, work func(context.Context, *letters.Box, *service.Mesh, *console.Printer) error) error {
	id, err := letters.NodeID(path)
	if err != nil {
		return err
	}
	flags.ID = id
	return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		logger, err := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
		if err != nil {
			return err
		}
		b, err := letters.Open(m, path, letters.Options{Logger: logger})
		if err != nil {
			return err
		}
		err = work(ctx, b, m, out)
		return errors.Join(err, lifecycle.CloseInTime(b))
	})
}
