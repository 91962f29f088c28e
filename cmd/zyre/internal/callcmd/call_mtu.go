package callcmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/diagnosis/pathmtu"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// suspectAfter is how long a call with a large request runs before its paths are probed. If the
// request is stuck, the cause is then known by the time the session expires.
const suspectAfter = 10 * time.Second

// callGuarded makes the call, and ends it if MTU black holes block all instances. Otherwise it
// would be repeated forever if it is idempotent, or if its request never leaves completely.
func (f *callFlags) callGuarded(ctx context.Context, mtu *pathmtu.Watch, m *service.Mesh, out *console.Printer, name string, body []byte) error {
	instances := func() []zyre.Peer { return f.workers(m.Node(), name) }
	if len(body) >= pathmtu.LargeMessage {
		defer time.AfterFunc(suspectAfter, func() { mtu.Suspect(instances()...) }).Stop()
	}
	isInDoubt := false
	err := mtu.Guard(ctx, instances, func(ctx context.Context) error {
		err := f.call(ctx, m, out, name, body)
		isInDoubt = errors.Is(err, service.ErrInDoubt)
		return err
	})
	if hole, ok := errors.AsType[*pathmtu.Hole](err); ok && isInDoubt {
		return fmt.Errorf("call of %q: %w: %w", name, service.ErrInDoubt, hole)
	}
	return err
}
