package goroutine

import "context"

// A Node is a zyre.Node.
type Node interface {
	WaitFor(ctx context.Context, what func() bool) error
}

// CheckReentry returns zyre.ErrInCallback if the caller is a Handle function or an Observer of node, which then logs
// the mistake. Those run under the node's lock, so a method of a layer that waits would freeze the node.
// Call it before taking any lock. Unless a callback of node is running, it costs one atomic load.
func CheckReentry(node Node) error {
	// WaitFor checks for a callback first, and then for the end of its context.
	if err := node.WaitFor(ended, nil); err != context.Canceled { //nolint:errorlint // it is not wrapped
		return err
	}
	return nil
}

var ended context.Context = canceled{context.Background()}

// canceled is a context for callers that use only Err. The Err of a real canceled context locks a
// channel, for which all nodes of the process would compete.
type canceled struct{ context.Context }

func (canceled) Err() error { return context.Canceled }
