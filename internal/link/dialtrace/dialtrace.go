// Package dialtrace lets the callers of link.Dial and link.Listen follow a handshake, which can take seconds on a
// slow link.
package dialtrace

import "context"

type greetedKey struct{}

// WithGreeted returns a context whose dials call greeted once the other side has sent its greeting. The calls
// may be concurrent.
func WithGreeted(ctx context.Context, greeted func()) context.Context {
	return context.WithValue(ctx, greetedKey{}, greeted)
}

// Greeted returns the function that was passed to WithGreeted, or nil.
func Greeted(ctx context.Context) func() {
	greeted, _ := ctx.Value(greetedKey{}).(func())
	return greeted
}
