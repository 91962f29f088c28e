package lifecycle

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// leavePoll is how often Leave checks the state of the peers.
const leavePoll = 250 * time.Millisecond

// Leave closes the node of a command that does not need its messages confirmed. Calls, letters and
// leases have their own acknowledgments, so an unresponsive peer neither delays the command nor
// makes it fail. The node logs that peer.
func Leave(node *zyre.Node) error { return leave(node, everyone) }

// Quit is like Leave, but waits for no peer. It is for a command that only listens, or that has
// received the responses to its requests.
func Quit(node *zyre.Node) error { return leave(node, nobody) }

// An audience is a hooks.Recipients that contains all peers or none.
type audience bool

const (
	everyone audience = true
	nobody   audience = false
)

func (a audience) Contains(zyre.ID) bool { return bool(a) }

func (audience) Published(zyre.ID) {}

func leave(node *zyre.Node, awaited audience) error {
	hooks.Of(node).AwaitOnly(awaited)
	ctx, giveUp := context.WithCancel(context.Background())
	defer giveUp()
	go func() {
		for clock.Sleep(ctx, leavePoll) == nil {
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

// CloseTimeout limits how long a command takes to close its layers.
const CloseTimeout = 5 * time.Second

// CloseInTime closes a layer within CloseTimeout, even if the command's context is done.
func CloseInTime(layer interface{ Close(context.Context) error }) error {
	ctx, cancel := context.WithTimeout(context.Background(), CloseTimeout)
	defer cancel()
	return layer.Close(ctx)
}

// ClosedWithin reports whether c is closed within d, and before ctx is canceled.
func ClosedWithin(ctx context.Context, c <-chan struct{}, d time.Duration) bool {
	select {
	case <-c:
		return true
	case <-ctx.Done():
	case <-time.After(d):
	}
	return false
}
