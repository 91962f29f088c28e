package farm

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A callRequest describes a call to a service, and which instances may receive it.
type callRequest struct {
	Mesh       *service.Mesh
	Service    string // may include an endpoint, as in "reverse.$stats"
	Body       []byte
	To         []string      // members, names or ID prefixes; empty for any instance. Prepare uses only the first.
	All        bool          // call every instance
	Idempotent bool          // the call may be retried on another instance
	Wait       time.Duration // how long to wait for an instance to be discovered
	Stderr     io.Writer     // receives the warnings of GatherAll

	rest *lookup.Wait // with All, the wait for late instances
}

// baseName returns the name of the service without an endpoint.
func (r *callRequest) baseName() string {
	name, _, _ := strings.Cut(r.Service, ".")
	return name
}

// group returns the group that the instances of the service join.
func (r *callRequest) group() string { return naming.ServiceGroup + r.baseName() }

// CheckAllowed returns an error if the roster does not allow this node to make the call.
func (r *callRequest) CheckAllowed(ctx context.Context) error {
	return access.CheckOwnService(ctx, hooks.Guard(r.Mesh.Node()), access.Call, r.Service, r.Body)
}

// Prepare checks permissions, waits for the receivers, and returns the options for the call.
func (r *callRequest) Prepare(ctx context.Context, out *console.Printer) ([]service.CallOption, error) {
	if err := r.CheckAllowed(ctx); err != nil {
		return nil, err
	}
	var opts []service.CallOption
	if r.Idempotent {
		opts = append(opts, service.Idempotent())
	}
	if len(r.To) == 0 {
		return opts, r.AwaitInstances(ctx, out)
	}
	node := r.Mesh.Node()
	peer, err := lookup.AwaitMember(ctx, node, out, r.group(), r.To[0], r.Wait)
	if err != nil {
		return nil, fmt.Errorf("among the nodes that offer %q: %w", r.baseName(), err)
	}
	// Pin the key as well, because a peer with another key could take over the ID.
	toKey := service.ToKey(console.KeyOf(node, peer.Headers))
	return append(opts, service.To(peer.ID), toKey), nil
}

// instances returns the peers that offer the service and are allowed to serve body. If the roster
// excludes any peer, refusal gives the reason for one of them.
func (r *callRequest) instances(body []byte) (_ []zyre.Peer, refusal error) {
	node := r.Mesh.Node()
	return lookup.Servers(node, node.PeersByGroup(r.group()), r.Service, body)
}

// Candidates returns the instances that match To and are allowed to serve the service.
func (r *callRequest) Candidates() []zyre.Peer {
	peers, _ := r.instances(nil)
	if len(r.To) > 0 {
		return lookup.Select(r.Mesh.Node(), peers, r.To)
	}
	return peers
}

// AwaitInstances waits for the first instance that is allowed to serve the request. If All is set,
// it then listens briefly for others.
func (r *callRequest) AwaitInstances(ctx context.Context, out *console.Printer) error {
	isServed := func() bool {
		peers, _ := r.instances(r.Body)
		return len(peers) > 0
	}
	w := &lookup.Wait{Node: r.Mesh.Node(), Time: r.Wait, Scope: waitrule.One, Audience: lookup.InGroup(r.group()), IsHere: isServed}
	var err error
	if r.All {
		w.Scope = waitrule.All
		w.Notice = lookup.NoticeOn(r.Stderr)
		r.rest = w
		err = lookup.RunAndPrint(ctx, w, out)
	} else {
		err = w.Run(ctx)
	}
	peers, refusal := r.instances(r.Body)
	switch {
	case ctx.Err() != nil:
		return cmp.Or(err, ctx.Err())
	case len(peers) == 0 && refusal != nil:
		return fmt.Errorf("waited %v: none of the nodes that offer %q is allowed to serve it: %w", r.Wait, r.baseName(), refusal)
	case len(peers) == 0:
		return fmt.Errorf("waited %v: %s", r.Wait, lookup.NoServer(r.Mesh.Node(), r.baseName()))
	}
	return err
}
