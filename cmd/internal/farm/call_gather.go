package farm

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxGathered limits an answer that is buffered in memory.
const maxGathered = 16 << 20

var errTooLarge = service.Fail(413, "the answer is more than 16 MiB long: omit --json and --all to stream it")

// Gather makes the call and returns the complete answer. If the call fails, it also returns the
// output that was received until then.
func (r *callRequest) Gather(ctx context.Context, opts []service.CallOption) ([]byte, error) {
	if r.Idempotent && !r.All {
		return r.Mesh.Call(ctx, r.Service, r.Body, opts...) // Unlike Stream, Call accepts a retry whose output differs from the first attempt's.
	}
	var gathered []byte
	for piece, err := range r.Mesh.Stream(ctx, r.Service, r.Body, opts...) {
		if err != nil {
			return gathered, err
		}
		if len(gathered)+len(piece) > maxGathered {
			return nil, errTooLarge
		}
		gathered = append(gathered, piece...)
	}
	return gathered, nil
}

// A callAnswer is the outcome of the call to one instance.
type callAnswer struct {
	Peer zyre.Peer
	Body []byte
	Err  error
	Took time.Duration
}

// GatherAll calls all instances concurrently, and late ones as they connect. It must follow AwaitInstances.
// timeout, if positive, limits each call. show receives one answer at a time, and can cancel the other calls
// by returning an error. GatherAll warns of the expected devices that it has not called.
func (r *callRequest) GatherAll(ctx context.Context, opts []service.CallOption, timeout time.Duration, show func(callAnswer) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var (
		calls   sync.WaitGroup
		showing sync.Mutex // guards showErr
		showErr error
		mu      sync.Mutex // guards called
		called  []zyre.Peer
	)
	call := func(peer zyre.Peer) {
		answer := r.gatherFrom(ctx, peer, opts, timeout)
		showing.Lock()
		defer showing.Unlock()
		if err := show(answer); err != nil {
			showErr = err
			cancel()
		}
	}
	node := r.Mesh.Node()
	instances := fanout.Audience{Find: func() []zyre.Peer {
		peers, _ := r.instances(r.Body)
		return peers
	}}
	all := fanout.New(node, r.Stderr)
	all.Expect(r.rest, func() string { return lookup.UnreachableServers(node, r.baseName()) })
	err := all.Send(ctx, instances, len(r.Body), func(_ context.Context, to hooks.Selection) error {
		mu.Lock()
		defer mu.Unlock()
		for _, peer := range instances.Among(to) {
			called = append(called, peer)
			calls.Go(func() { call(peer) })
		}
		return nil
	})
	err = errors.Join(err, all.Finish(ctx))
	if len(called) == 0 {
		_, refusal := r.instances(r.Body)
		return cmp.Or(refusal, service.ErrNoInstance)
	}
	r.warnOfUnreached(called)
	calls.Wait()
	return cmp.Or(showErr, err)
}

// gatherFrom calls one instance.
func (r *callRequest) gatherFrom(ctx context.Context, peer zyre.Peer, opts []service.CallOption, timeout time.Duration) callAnswer {
	ctx, cancel := lifecycle.WithOptionalTimeout(ctx, timeout)
	defer cancel()
	began := time.Now()
	body, err := r.Gather(ctx, append(slices.Clone(opts), service.To(peer.ID), service.NoWait()))
	return callAnswer{Peer: peer, Body: body, Err: err, Took: time.Since(began)}
}
