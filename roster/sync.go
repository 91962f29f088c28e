package roster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// Sync waits until the node, its roster directory and its connected peers all have the newest
// version of the roster that any of them knows. It returns the sorted names of the members that
// have saved it, including the node's own.
//
// The owner should call Sync after a change, to learn who has received it, and also before a change, in
// case its directory was restored from a backup. Sync does not wait for peers that have not connected
// yet, or for programs without roster support.
//
// If ctx ends first, Sync still returns the names, along with an error that matches ctx.Err() and lists
// the members that are behind. It also fails if the directory cannot be written.
func Sync(ctx context.Context, node *zyre.Node) (members []string, err error) {
	if err := goroutine.CheckReentry(node); err != nil {
		return nil, err
	}
	x, ok := hooks.Guard(node).Roster().(*exchanger)
	if !ok {
		return nil, errors.New("roster: the node has no roster: start it with roster.Start")
	}
	if err := x.checkDirNow(ctx); err != nil {
		return []string{x.guard.Self().Name}, err
	}
	for {
		x.mu.Lock()
		holders := x.engine.Holders()
		changed := x.changed.Next()
		x.mu.Unlock()
		members = x.names(append(holders.Have, x.guard.Self().Key))
		if len(holders.Lack) == 0 {
			if len(holders.Unsaved) > 0 {
				x.warn("some members cannot save the roster, and will lose it when they stop", "members", x.names(holders.Unsaved))
			}
			return members, x.checkDirNow(context.WithoutCancel(ctx))
		}
		select {
		case <-changed:
		case <-x.ctx.Done():
			return members, zyre.ErrClosed
		case <-ctx.Done():
			return members, fmt.Errorf("no roster acknowledgment from %s: %w", strings.Join(x.names(holders.Lack), ", "), ctx.Err())
		}
	}
}

// checkDirNow makes run check the directory, and returns the error of saving.
func (x *exchanger) checkDirNow(ctx context.Context) error {
	result := make(chan error, 1)
	select {
	case x.dirChecks <- result:
		return <-result
	case <-x.ctx.Done():
		return zyre.ErrClosed
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (x *exchanger) names(keys []curve.Key) []string {
	policy := x.guard.Policy()
	var names []string
	for _, key := range keys {
		if m, listed := policy.Member(key); listed {
			names = append(names, m.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
