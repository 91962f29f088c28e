//go:build interop

package interop

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

// zyreJS is a process with a zyre.js node.
type zyreJS struct {
	*program
	id       zyre.ID
	peer     string // id as zyre.js writes it
	endpoint string
}

// options are those of zyre.js: name, headers, port, and evasive and expired in ms.
type options map[string]any

// loadZyreJS starts the process, but not yet the node.
func loadZyreJS(t *testing.T, where host) *zyreJS {
	t.Helper()
	needHosts(t)
	return &zyreJS{program: startProgram(t, where, "zyrejs", "node", "peer.js")}
}

// start starts the node.
func (z *zyreJS) start(o options) *zyreJS {
	z.t.Helper()
	if o == nil {
		o = options{}
	}
	z.do("start", "options", o)
	started := z.await(within(z.t, stepTimeout), "started")
	id, err := zyre.ParseID(started.Peer)
	if err != nil {
		z.t.Fatal(err)
	}
	z.id, z.peer, z.endpoint = id, started.Peer, started.Endpoint
	return z
}

// awaitTally waits until z has counted the messages that it was told to check.
func (z *zyreJS) awaitTally(ctx context.Context) {
	z.t.Helper()
	if got := z.await(ctx, "tallied"); len(got.Wrong) > 0 {
		z.t.Errorf("zyre.js got wrong messages: %v", got.Wrong)
	}
}

// sees matches events about our node.
func sees(o *ours) func(*programEvent) bool {
	return func(e *programEvent) bool {
		id, err := zyre.ParseID(e.Peer)
		return err == nil && id == o.ID()
	}
}

// of matches events about a group.
func of(group string) func(*programEvent) bool {
	return func(e *programEvent) bool { return e.Group == group }
}

// hears matches events with this content.
func hears(frame []byte) func(*programEvent) bool {
	return func(e *programEvent) bool { return e.is(frame) }
}

// met waits until both nodes know each other and returns the time at which the second one did.
func met(ctx context.Context, o *ours, z *zyreJS) time.Time {
	o.t.Helper()
	_, at := o.await(ctx, zyre.Enter, z.id)
	_, theirs := z.awaitAt(ctx, "connect", sees(o))
	if theirs.After(at) {
		at = theirs
	}
	return at
}

// pair starts a zyre.js node and one of ours on different hosts, and waits until they have connected.
func pair(t *testing.T, cfg zyre.Config, o options) (*ours, *zyreJS) {
	t.Helper()
	z := loadZyreJS(t, there).start(o)
	us := startOurs(t, cfg)
	met(within(t, stepTimeout), us, z)
	return us, z
}
