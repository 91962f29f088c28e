//go:build long

package soak

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
)

// An appPart is one step in the start of a random application.
type appPart struct {
	kind, name string
	callees    []string // the endpoints that its handler may call on its own node
}

// randomApp returns the parts of an application in a random order. Only the first server offers the endpoint
// of the kind "single".
func randomApp(rng *rand.Rand, hasAmpleTime bool) (parts []appPart) {
	for i := range 2 + rng.IntN(4) {
		parts = append(parts, appPart{kind: "endpoint", name: fmt.Sprintf("s%d.e%d", rng.IntN(3), i)})
	}
	kinds := []string{"map", "map", "box", "lease", "topic", "cleanup"}
	if hasAmpleTime {
		kinds = append(kinds, "http", "single")
	}
	for i, kind := range kinds {
		if rng.IntN(3) > 0 {
			parts = slices.Insert(parts, rng.IntN(len(parts)+1), appPart{kind: kind, name: fmt.Sprint(kind, i)})
		}
	}
	for i := range parts {
		for j, other := range parts {
			if other.kind == "endpoint" {
				parts[i].callees = append(parts[i].callees, other.name)
			} else if j > i && (other.kind == "cleanup" || other.kind == "http") { // Its OnShutdown function separates them.
				break
			}
		}
	}
	return parts
}

// An appRequest tells a handler what to do.
type appRequest struct {
	ID         string
	Idempotent bool
	Takes      time.Duration
	Callee     string // an endpoint to call afterwards
	IsLocal    bool   // that call names the handler's own node
	Callback   string // calls the caller, which calls "save" at the "same" node or at "any"
	IsForAll   bool
	Order      int // numbers the calls that name their receiver, from 1
}

func (req appRequest) encode() []byte { return check.Must(json.Marshal(req)) }

// An appWrite stores or sends a key.
type appWrite = func(ctx context.Context, key string) error

// runApp is the program of a server. Each handler writes to everything that is open, in whatever order it was opened.
func (r *rolling) runApp(ctx context.Context, dir, name string) error {
	path := filepath.Join(dir, "letters.db")
	cfg := zyre.Config{Name: name, Discard: true}
	if r.box != nil {
		cfg.ID = check.Must(letters.NodeID(path))
	}
	node := check.Must(zyre.Start(ctx, cfg))
	m := check.Must(service.Of(node))
	run := &appRun{}
	run.hasMesh.Store(true)
	r.runs.Store(node.ID(), run)
	node.OnShutdown("model", func(context.Context) error {
		run.hasMesh.Store(false)
		return nil
	})
	check.Must(m.Serve("save", func(context.Context, *service.Request) ([]byte, error) { return nil, nil }))
	var writes sync.Map // of appWrite, by part
	for _, p := range r.parts {
		if p.kind == "endpoint" || p.kind == "single" && name == "server0" {
			check.Must(m.Serve(p.name, r.handler(m, run, &writes)))
		} else if write := r.open(ctx, m, p, path); write != nil {
			writes.Store(p.name, write)
		}
	}
	run.isSteady.Store(true)
	r.ready <- true
	<-ctx.Done()
	run.isSteady.Store(false)
	deadline := rollingDeadline
	hasDashboard := len(r.partsOf("http")) > 0
	if hasDashboard || len(r.partsOf("single")) > 0 {
		deadline = ampleDeadline
	}
	stopping, cancel := context.WithTimeout(context.Background(), deadline)
	defer cancel()
	err := node.Shutdown(stopping)
	blamesDashboard := strings.Contains(fmt.Sprint(err), "closing HTTP") && !strings.Contains(err.Error(), "unreachable")
	isExpected := !hasDashboard && err == nil || hasDashboard && blamesDashboard
	if !isExpected && !r.hasSlowCalls && !r.isOver.Load() {
		r.t.Errorf("Shutdown: %v", err)
	}
	return nil
}

// open starts a part, and returns how handlers write to it, if they can.
func (r *rolling) open(ctx context.Context, m *service.Mesh, p appPart, boxPath string) appWrite {
	switch p.kind {
	case "map":
		sm := check.Must(shared.Open(ctx, m, p.name, shared.Options{}))
		r.maps.Store(p.name, sm)
		return func(ctx context.Context, key string) error { return sm.Set(ctx, key, []byte("x")) }
	case "box":
		box := check.Must(letters.Open(m, boxPath, letters.Options{}))
		check.NoError(r.t, box.Receive("orders", r.receiveOrder))
		return func(ctx context.Context, key string) error {
			_, err := box.Post(ctx, letters.Letter{Service: "audit", Body: []byte(key)})
			return err
		}
	case "topic":
		check.NoError(r.t, m.Node().WaitSubscribers(ctx, "events", 1))
		return func(ctx context.Context, key string) error { return m.Node().Publish(ctx, "events", []byte(key)) }
	case "lease":
		go r.hold(check.Must(lease.Open(m, p.name, lease.Options{Voters: r.voters})))
	case "http":
		web := &http.Server{Handler: http.HandlerFunc(serveDashboard)}
		m.Node().OnShutdown("HTTP", web.Shutdown)
		go web.Serve(check.Must(m.Node().Listen("tcp", ":80")))
	case "cleanup":
		m.Node().OnShutdown(p.name, func(ctx context.Context) error { return clock.Sleep(ctx, 300*time.Millisecond) })
	}
	return nil
}

// serveDashboard sends an event each second, until its connection closes.
func serveDashboard(w http.ResponseWriter, r *http.Request) {
	for http.NewResponseController(w).Flush() == nil && clock.Sleep(r.Context(), time.Second) == nil {
		fmt.Fprint(w, "data: all is well\n\n")
	}
}

// hold acquires a lease, and leaves its release to Shutdown.
func (r *rolling) hold(l *lease.Lease) {
	term, err := l.Hold(context.Background())
	if err != nil {
		return
	}
	if last := r.term.Swap(term); last != nil && last.Context().Err() == nil {
		r.t.Errorf("terms %d and %d overlap", last.Epoch(), term.Epoch())
	}
}

func (r *rolling) handler(m *service.Mesh, run *appRun, writes *sync.Map) service.Handler {
	return func(ctx context.Context, call *service.Request) ([]byte, error) {
		var req appRequest
		check.NoError(r.t, json.Unmarshal(call.Body, &req))
		r.checkBegin(run, req, call.Key != "")
		if call.Key != "" { // It outlasts a caller that gives up.
			ctx = context.WithoutCancel(ctx)
		}
		if err := call.Send(ctx, []byte("re ")); err != nil {
			return nil, err
		}
		if err := clock.Sleep(ctx, req.Takes); err != nil {
			return nil, err
		}
		if req.Callee != "" {
			var to zyre.ID
			if req.IsLocal {
				to = m.Node().ID()
			}
			nested := appRequest{ID: req.ID + "n", Idempotent: req.Idempotent, Takes: nestedCall}
			if err := nested.call(ctx, m, req.Callee, false, service.To(to)); err != nil {
				return nil, err
			}
		}
		if req.Callback != "" {
			if _, err := m.Call(ctx, "callback", []byte(req.Callback)); err != nil {
				return nil, err
			}
		}
		for _, p := range r.parts {
			write, isOpen := writes.Load(p.name)
			if !isOpen {
				continue
			}
			key := p.name + "/" + req.ID
			if err := write.(appWrite)(ctx, key); err != nil {
				return nil, err
			}
			r.written.Store(key, true)
		}
		return []byte(req.ID), nil
	}
}

// call makes the call, and checks its response.
func (req appRequest) call(ctx context.Context, m *service.Mesh, name string, streams bool, opts ...service.CallOption) (err error) {
	if req.Idempotent {
		opts = append(opts, service.Idempotent())
	}
	body := req.encode()
	var answer []byte
	if streams {
		for piece, failure := range m.Stream(ctx, name, body, opts...) {
			answer = append(answer, piece...)
			err = failure
		}
	} else {
		answer, err = m.Call(ctx, name, body, opts...)
	}
	if err == nil && string(answer) != "re "+req.ID {
		return fmt.Errorf("wrong response %q", answer)
	}
	return err
}
