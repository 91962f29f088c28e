package farm

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/pathmtu"
	"github.com/zyremesh/go-zyre/service"
)

// suspectAfter is how long a call with a large request runs before its paths are probed. If the
// request is stuck, the diagnosis is then ready by the time the session expires.
const suspectAfter = 10 * time.Second

// GuardMTU runs call, and cancels it if MTU black holes block the paths to all instances. Without
// that, an idempotent call or one whose request is never fully sent would be retried forever.
func (r *callRequest) GuardMTU(ctx context.Context, mtu *pathmtu.Watch, call func(context.Context) error) error {
	if len(r.Body) >= pathmtu.LargeMessage {
		defer time.AfterFunc(suspectAfter, func() { mtu.Suspect(r.Candidates()...) }).Stop()
	}
	isInDoubt := false
	err := mtu.Guard(ctx, r.Candidates, func(ctx context.Context) error {
		err := call(ctx)
		isInDoubt = errors.Is(err, service.ErrInDoubt)
		return err
	})
	if hole, ok := errors.AsType[*pathmtu.Hole](err); ok && isInDoubt {
		return fmt.Errorf("call of %q: %w: %w", r.Service, service.ErrInDoubt, hole)
	}
	return err
}
