package lookup

import (
	"context"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// AwaitRoster waits until a node has compared its roster with those of its peers, which may have a newer one, or until
// ctx is done. Unlike Guard.AwaitSettled, it never gives up before the deadline of ctx. guard may be nil.
func AwaitRoster(ctx context.Context, guard *access.Guard) {
	if guard == nil {
		return
	}
	select {
	case <-guard.Settled():
	case <-ctx.Done():
	}
}

// AwaitServeRule waits until the roster's rules allow node to serve name. It fails only if ctx ends.
func AwaitServeRule(ctx context.Context, node *zyre.Node, name string) error {
	guard := hooks.Guard(node)
	changed := make(chan struct{}, 1)
	stop := guard.OnChange(func() {
		clock.Wake(changed)
	})
	defer stop()
	for !access.AllowsService(guard.Policy(), guard.Self().Key, access.Serve, name, nil) {
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
