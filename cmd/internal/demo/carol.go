package demo

import (
	"context"
	"errors"
	"io"
	"log/slog"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

// CarolFlag names the flag with which the demo starts its own executable as the third node. The
// value is a beacon port, which the program must pass to RunCarol.
const CarolFlag = "carol"

// RunCarol runs the node that the demo kills, and writes its events to out as JSON lines. It
// returns when ctx is done, or when the demo must be over.
func RunCarol(ctx context.Context, out io.Writer, beaconPort int) (err error) {
	ctx, cancel := context.WithTimeout(ctx, demoTimeout)
	defer cancel()
	node, err := zyre.Start(ctx, zyre.Config{
		Name: carol, Interface: "lo", BeaconPort: beaconPort, Groups: []string{teaGroup}, Logger: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lifecycle.Leave(node)) }()

	if _, err := out.Write(console.JSONLine(console.JSONReady(node))); err != nil {
		return err
	}
	for ev, err := range node.Events(ctx) {
		if err != nil {
			break // ctx is done
		}
		if _, err := out.Write(console.JSONLine(console.JSONEventOf(&ev, console.Identity{}))); err != nil {
			return err
		}
	}
	return nil
}
