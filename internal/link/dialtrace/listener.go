package dialtrace

import (
	"context"
	"net/netip"
)

// Handshakes returns the remote addresses of a listener's handshakes in progress. It is safe for concurrent use.
type Handshakes func() []netip.AddrPort

type handshakesKey struct{}

// WithHandshakes returns a context with which link.Listen sets *list before it returns.
func WithHandshakes(ctx context.Context, list *Handshakes) context.Context {
	return context.WithValue(ctx, handshakesKey{}, list)
}

// SetHandshakes sets the variable that was passed to WithHandshakes, if any.
func SetHandshakes(ctx context.Context, list Handshakes) {
	if target, ok := ctx.Value(handshakesKey{}).(*Handshakes); ok {
		*target = list
	}
}
