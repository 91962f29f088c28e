package callcmd

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/internal/servicerules"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// prepare checks that this node may make a call, and waits for its receivers. It returns the
// options of the call.
func (f *callFlags) prepare(ctx context.Context, node *zyre.Node, out *console.Printer, name string, body []byte) ([]service.CallOption, error) {
	if err := servicerules.CheckOwn(ctx, hooks.Guard(node), access.Call, name, body); err != nil {
		return nil, err
	}
	var opts []service.CallOption
	if f.idempotent {
		opts = append(opts, service.Idempotent())
	}
	if f.to == "" {
		return opts, f.await(ctx, node, out, name, body)
	}
	offered, _, _ := strings.Cut(name, ".")
	peer, err := lookup.AwaitMember(ctx, node, out, naming.ServiceGroup+offered, f.to, f.wait)
	if err != nil {
		return nil, fmt.Errorf("among the nodes that offer %q: %w", offered, err)
	}
	toKey := service.ToKey(console.KeyOf(node, peer.Headers)) // The ID may pass to another key.
	return append(opts, service.To(peer.ID), toKey), nil
}

// servers returns the nodes that offer a service and may serve a request, and the refusal of one
// that may not.
func servers(node *zyre.Node, name string, body []byte) (_ []zyre.Peer, refusal error) {
	offered, _, _ := strings.Cut(name, ".")
	return lookup.Servers(node, node.PeersByGroup(naming.ServiceGroup+offered), name, body)
}

// await waits for a node that may serve a request or, if all are called, until no more come.
func (f *callFlags) await(ctx context.Context, node *zyre.Node, out *console.Printer, name string, body []byte) error {
	offered, _, _ := strings.Cut(name, ".")
	isServed := func() bool {
		peers, _ := servers(node, name, body)
		return len(peers) > 0
	}
	err := lookup.AwaitFirst(ctx, node, f.wait, isServed)
	peers, refusal := servers(node, name, body)
	switch {
	case ctx.Err() != nil:
		return cmp.Or(err, ctx.Err())
	case len(peers) == 0 && refusal != nil:
		return fmt.Errorf("waited %v: only nodes that may not serve it offer %q: %w", f.wait, offered, refusal)
	case len(peers) == 0:
		return fmt.Errorf("waited %v: no node offers %q; \"zyre services\" lists what there is", f.wait, offered)
	case err == nil && f.all:
		_, _, err = lookup.AwaitMembers(ctx, node, out, naming.ServiceGroup+offered, f.wait)
	}
	return err
}
