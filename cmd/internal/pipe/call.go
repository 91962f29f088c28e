package pipe

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxRunningCalls limits the calls that are passed to the mesh concurrently, and so the memory for
// their responses.
const maxRunningCalls = 64

type callParams struct {
	Service string `json:"service" required:"true"`
	body
	To         selector `json:"to"`
	Idempotent bool     `json:"idempotent"`
	Wait       *seconds `json:"wait"`
	Timeout    seconds  `json:"timeout"`
}

// baseName returns the name of the service without an endpoint.
func (p *callParams) baseName() string {
	name, _, _ := strings.Cut(p.Service, ".")
	return name
}

func (s *session) call(p callParams) (task, error) {
	if err := service.CheckName(p.baseName()); err != nil {
		return task{}, invalidParams(err)
	}
	request, err := p.bytes()
	// The client may be calling a service that it registered in an earlier line.
	awaitOwnServices := s.lanes.barrier(serveLane)
	return task{run: func(ctx context.Context) (any, error) {
		ctx, cancel := lifecycle.WithOptionalTimeout(ctx, time.Duration(p.Timeout))
		defer cancel()
		awaitOwnServices()
		options, err := s.findServer(ctx, &p, request)
		if err != nil {
			return nil, err
		}
		select {
		case s.running <- struct{}{}:
			defer func() { <-s.running }()
		case <-ctx.Done():
			return nil, errorf(codeBusy, "timed out while queued behind %d other calls", maxRunningCalls)
		}
		answer, err := s.mesh.Call(ctx, p.Service, request, options...)
		return newBody(answer), err
	}}, err
}

// findServer checks permissions, waits for a node that may serve the call, and returns the call
// options.
func (s *session) findServer(ctx context.Context, p *callParams, request []byte) ([]service.CallOption, error) {
	if err := access.CheckOwnService(ctx, hooks.Guard(s.node), access.Call, p.Service, request); err != nil {
		return nil, err
	}
	var options []service.CallOption
	if p.Idempotent {
		options = append(options, service.Idempotent())
	}
	wait := defaultWait
	if p.Wait != nil {
		wait = time.Duration(*p.Wait)
	}
	isFound := func() bool { return !errors.Is(s.checkServed(p, request), lookup.ErrNoPeer) }
	w := lookup.Wait{Node: s.node, Time: wait, Scope: waitrule.One, Audience: lookup.InGroup(naming.ServiceGroup + p.baseName()), IsHere: isFound}
	if p.To != "" {
		w.Audience = lookup.Called(s.node, string(p.To))
	}
	if err := w.Run(ctx); err != nil {
		return nil, err
	}
	if p.To == "" {
		err := s.checkServed(p, request)
		if errors.Is(err, lookup.ErrNoPeer) {
			return nil, errorf(codeNoReceiver, "%s", lookup.NoServer(s.node, p.baseName()))
		}
		return options, err
	}
	servers, _ := s.servers(p, request)
	peer, err := lookup.ResolveNode(ctx, s.node, servers, string(p.To))
	if err != nil {
		return nil, err
	}
	toKey := service.ToKey(console.KeyOf(s.node, peer.Headers)) // A peer with another key could take over the ID.
	return append(options, service.To(peer.ID), toKey), nil
}

// servers returns the peers that may serve a call, like lookup.Servers.
func (s *session) servers(p *callParams, request []byte) (_ []zyre.Peer, refusal error) {
	return lookup.Servers(s.node, s.node.PeersByGroup(naming.ServiceGroup+p.baseName()), p.Service, request)
}

// checkServed returns nil if one peer matches "to" or, without "to", if any node can serve the call.
func (s *session) checkServed(p *callParams, request []byte) error {
	peers, refusal := s.servers(p, request)
	switch {
	case p.To != "":
		_, err := lookup.FindNode(s.node, peers, string(p.To))
		return err
	case len(peers) > 0 || s.served.offers(p.baseName()):
		return nil
	case refusal != nil:
		return refusal
	}
	return lookup.ErrNoPeer
}
