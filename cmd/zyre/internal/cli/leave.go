package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/pathmtu"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// quietLeave is how long Deliver waits without saying for what.
	quietLeave = 3 * time.Second
	// leavePoll is the time between two looks of Leave at the peers.
	leavePoll = 250 * time.Millisecond
)

// Deliver closes the node of a command whose result is the messages that it has sent. It waits
// while the transfer makes progress, or until the next signal, and fails if a peer has not confirmed
// them. If that takes long, mtu probes the paths to the peers.
func Deliver(cmd *cobra.Command, node *zyre.Node, mtu *pathmtu.Watch) error {
	ctx := cmd.Context()
	if ctx.Err() != nil {
		ctx = context.Background() // the next signal ends the process
	}
	closed := make(chan error, 1)
	go func() { closed <- node.Close(ctx) }()
	for slow := time.After(quietLeave); ; {
		select {
		case <-slow:
			fmt.Fprintln(cmd.ErrOrStderr(), "zyre: waiting until the messages have arrived; Ctrl-C gives up")
			mtu.Suspect(node.Peers()...)
		case err := <-closed:
			if errors.Is(err, context.Canceled) {
				return fmt.Errorf("%w: the command was interrupted", zyre.ErrUnconfirmed)
			}
			return err
		}
	}
}

// Leave closes the node of any other command. Calls, letters and leases have their own
// confirmations, so a peer that has vanished neither holds up the command nor makes it fail. The
// node's log names that peer.
func Leave(node *zyre.Node) error {
	ctx, giveUp := context.WithCancel(context.Background())
	defer giveUp()
	go func() {
		for Pause(ctx, leavePoll) == nil {
			peers := node.Peers()
			vanished := slices.ContainsFunc(peers, func(p zyre.Peer) bool { return p.State != zyre.Ready })
			sending := slices.ContainsFunc(peers, func(p zyre.Peer) bool { return p.State == zyre.Ready && p.Queued > 0 })
			if vanished && !sending {
				giveUp()
			}
		}
	}()
	err := node.Close(ctx)
	if errors.Is(err, zyre.ErrUnconfirmed) || errors.Is(err, context.Canceled) {
		return nil
	}
	return err
}
