//go:build long

package soak

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// An appRun is one run of a server's program.
type appRun struct {
	isSteady  atomic.Bool // it has started, and is not stopping
	hasMesh   atomic.Bool // Shutdown has not reached its Mesh
	mu        sync.Mutex
	lastOrder int // the highest appRequest.Order that it has begun
}

// addStandby adds a node that offers every endpoint, and refuses every call.
func (r *rolling) addStandby(lan *zyretest.LAN) {
	standby := meshtest.AddHost(lan, "standby")
	for _, p := range append(r.partsOf("endpoint"), appPart{name: "save"}) {
		check.Must(standby.Mesh.Serve(p.name, func(context.Context, *service.Request) ([]byte, error) { return nil, service.ErrBusy }))
	}
}

// callBack is the caller's handler for the servers. It calls the node that has called it, or any instance.
func (r *rolling) callBack(ctx context.Context, call *service.Request) ([]byte, error) {
	if string(call.Body) == "same" {
		return r.caller.Call(ctx, "save", nil, service.To(call.Caller))
	}
	return r.caller.Call(ctx, "save", nil)
}

// instancesOf returns the nodes that offer the service of an endpoint, and a function that reports whether one of them
// has been steady ever since.
func (r *rolling) instancesOf(endpoint string) (ids []zyre.ID, isSteady func(zyre.ID) bool) {
	name, _, _ := naming.Split(endpoint)
	steady := map[zyre.ID]*appRun{}
	for _, p := range r.caller.Node().PeersByGroup(naming.ServiceGroup + name) {
		ids = append(ids, p.ID)
		if run, ok := r.runs.Load(p.ID); ok && run.(*appRun).isSteady.Load() {
			steady[p.ID] = run.(*appRun)
		}
	}
	slices.SortFunc(ids, zyre.ID.Compare)
	return ids, func(id zyre.ID) bool { return steady[id] != nil && steady[id].isSteady.Load() }
}

// isRefusal reports whether err guarantees that no handler has run.
func isRefusal(err error) bool {
	failure, _ := errors.AsType[*service.Failure](err)
	return errors.Is(err, service.ErrBusy) || errors.Is(err, service.ErrNoInstance) || failure != nil && failure.Code == 404
}

// callAll expects an answer or an error for every instance. Only those that are not steady may refuse.
func (r *rolling) callAll(ctx context.Context, name string, req appRequest) {
	req.IsForAll = true
	want, isSteady := r.instancesOf(name)
	var got []zyre.ID
	for answer, err := range r.caller.CallAll(ctx, name, req.encode()) {
		got = append(got, answer.Peer)
		if err != nil && (isSteady(answer.Peer) || !isRefusal(err)) {
			r.t.Errorf("%+v at %s: %v", req, answer.Name, err)
		}
	}
	slices.SortFunc(got, zyre.ID.Compare)
	check.Equal(r.t, "the instances of CallAll "+req.ID, got, want)
}

// callOne calls an instance by its ID. The handler checks the order of these calls.
func (r *rolling) callOne(ctx context.Context, name string, req appRequest, order int) {
	req.Order = order
	ids, isSteady := r.instancesOf(name)
	to := ids[order%len(ids)]
	if err := req.call(ctx, r.caller, name, false, service.To(to), service.NoWait()); err != nil && (isSteady(to) || !isRefusal(err)) {
		r.t.Errorf("%+v: %v", req, err)
	}
}

// callWithKey gives up on a call, and retries it later. The handler checks how often it runs.
func (r *rolling) callWithKey(ctx context.Context, name string, req appRequest, rng *rand.Rand) {
	key := service.Key("a-key-of-16-bytes-" + req.ID)
	short, cancel := context.WithTimeout(ctx, time.Duration(rng.IntN(1000))*time.Millisecond)
	defer cancel()
	_ = req.call(short, r.caller, name, false, key) // The retry has the result.
	time.Sleep(time.Duration(rng.IntN(3000)) * time.Millisecond)
	if err := req.call(ctx, r.caller, name, false, key); err != nil {
		r.t.Errorf("the retry of %+v: %v", req, err)
	}
}

// checkBegin is called when a handler of a run begins.
func (r *rolling) checkBegin(run *appRun, req appRequest, hasKey bool) {
	first, again := r.begun.Swap(req.ID, run)
	switch {
	case !again || req.IsForAll || req.Idempotent:
	case !hasKey:
		r.t.Errorf("%+v ran twice", req)
	case first.(*appRun).hasMesh.Load():
		r.t.Errorf("%+v ran again while the instance with its key lives", req)
	}
	run.mu.Lock()
	defer run.mu.Unlock()
	if req.Order > 0 && req.Order < run.lastOrder {
		r.t.Errorf("%+v began after call %d", req, run.lastOrder)
	}
	run.lastOrder = max(run.lastOrder, req.Order)
}

// showLongestCalls makes a call of the maximum duration to each endpoint of each server. A shutdown can
// judge whether a new call would finish in time only by the earlier ones.
func (r *rolling) showLongestCalls() {
	var calls sync.WaitGroup
	for id := range r.runs.Range {
		for _, p := range r.partsOf("endpoint") {
			req := appRequest{ID: "longest", IsForAll: true, Takes: longestCall + nestedCall}
			calls.Go(func() { check.NoError(r.t, req.call(r.t.Context(), r.caller, p.name, false, service.To(id.(zyre.ID)))) })
		}
	}
	for _, p := range r.partsOf("single") {
		req := appRequest{ID: "longest", IsForAll: true, Takes: longestCall + nestedCall}
		calls.Go(func() { check.NoError(r.t, req.call(r.t.Context(), r.caller, p.name, false)) })
	}
	calls.Wait()
}
