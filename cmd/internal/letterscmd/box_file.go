package letterscmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/letters"
)

// PollTime is the polling interval for a box that another program has open.
const PollTime = 20 * time.Millisecond

// ErrPosting means that a "zyre post" has the box open, and will close it soon.
var ErrPosting = errors.New("another zyre post command has the box open")

// BoxPath returns path unless it is empty. Otherwise it returns the path of the default box, and creates
// its directory.
func BoxPath(path string) (string, error) {
	if path != "" {
		return path, nil
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return "", console.Usagef("--box FILE is required: %w", err)
	}
	dir = filepath.Join(dir, "zyre")
	return filepath.Join(dir, formats.DefaultBox), disk.MkdirAll(dir, 0o700)
}

// TakeTurn acquires the lock that keeps two nodes from using a box's ID concurrently. A post holds the
// lock while its node runs. A long-running program holds it only until it has opened the box. If the
// box is busy, the error is ErrPosting, or it matches letters.ErrInUse if a long-running program has
// the box open.
func TakeTurn(path string) (*disk.Locked, error) {
	target, err := disk.PrepareStore(path)
	if err != nil {
		return nil, err
	}
	turn, err := disk.LockBeside(target + ".post")
	if errors.Is(err, disk.ErrInUse) {
		return nil, ErrPosting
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

// AwaitTurn is like TakeTurn, but waits for running posts to finish. After a second, it writes a notice
// to stderr.
func AwaitTurn(ctx context.Context, path string, stderr io.Writer) (*disk.Locked, error) {
	for polls := 1; ; polls++ {
		turn, err := TakeTurn(path)
		if !errors.Is(err, ErrPosting) {
			return turn, err
		}
		if polls == int(time.Second/PollTime) {
			fmt.Fprintf(stderr, "waiting for a \"zyre post\" that has %s open\n", path)
		}
		if clock.Sleep(ctx, PollTime) != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
	}
}
