package bridge

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/bridge/internal/calls"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// serve makes this node offer exactly the given endpoints of an imported service.
func (b *Bridge) serve(wanted calls.Served) {
	if b.served == nil {
		return // The bridge is closing.
	}
	offers := b.served[wanted.Service]
	if offers == nil {
		offers = map[string]*service.Service{}
		b.served[wanted.Service] = offers
	}
	for name, s := range offers {
		if !slices.Contains(wanted.Names, name) {
			delete(offers, name)
			b.tasks.Go(func() { _ = s.Close(b.ctx) }) // It fails only if the bridge is closed meanwhile.
		}
	}
	maps.DeleteFunc(b.denied, func(name string, _ bool) bool {
		owner, _, _ := strings.Cut(name, ".")
		return owner == wanted.Service && !slices.Contains(wanted.Names, name)
	})
	for _, name := range wanted.Names {
		if offers[name] != nil {
			continue
		}
		s, err := b.mesh.Serve(name, b.relay, hooks.LayerEndpoint, markRelayed,
			service.Parallel(calls.MaxCalls/4), service.Waiting(0), service.Metadata(map[string]string{"bridge": b.cfg.Site}))
		if err == nil {
			offers[name] = s
		}
		b.reportOffer(name, err)
	}
}

func markRelayed(s *service.Service) { hooks.Of(s).Relayed = true }

// reportOffer logs the result of an offer only when it changes, because the engine retries failed
// offers.
func (b *Bridge) reportOffer(name string, err error) {
	isDenied := errors.Is(err, access.ErrDenied)
	switch {
	case isDenied && !b.denied[name]:
		b.denied[name] = true
		b.notice(calls.Warn, "import is on hold until the roster rules allow the bridge to serve it", "service", name, "err", err)
	case err == nil && b.denied[name]:
		delete(b.denied, name)
		b.notice(calls.Info, "the roster rules now allow the bridge to serve an import", "service", name)
	case !isDenied && !errors.Is(err, zyre.ErrClosed):
		b.report("import "+name, err)
	}
}

// relay forwards a call from this mesh to another site.
func (b *Bridge) relay(ctx context.Context, r *service.Request) ([]byte, error) {
	// A Mesh that outlives the bridge does not cancel this handler.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(b.ctx, cancel)()
	answer, err := b.forward(ctx, r)
	if errors.Is(err, context.Canceled) && b.ctx.Err() != nil {
		return nil, calls.ErrBridgeClosed
	}
	return answer, err
}

// forward passes a call to the engine, and its answer to the caller.
func (b *Bridge) forward(ctx context.Context, r *service.Request) ([]byte, error) {
	request := calls.Request{Name: r.Name, Body: r.Body, Key: r.Key, Timeout: r.Line("timeout"), Crossed: r.Line(siteLine) != ""}
	w := &waiter{wake: make(chan struct{}, 1)}
	var c *calls.Call
	b.do(func(now mono.Time) { c = b.engine.Call(now, request, w) })
	if c == nil {
		return nil, service.ErrBusy // The bridge is closed.
	}
	defer b.do(func(now mono.Time) { b.engine.Abandon(now, c, errors.Is(ctx.Err(), context.DeadlineExceeded)) })
	for {
		b.mu.Lock()
		piece, hasPiece := c.Piece()
		answer, ended, err := c.Result()
		b.mu.Unlock()
		switch {
		case hasPiece:
			if err := r.Send(ctx, piece); err != nil {
				return nil, err
			}
			b.do(func(now mono.Time) { b.engine.Taken(now, c, len(piece)) })
		case ended:
			return answer, err
		default:
			if err := w.wait(ctx); err != nil {
				return nil, err
			}
		}
	}
}
