//go:build long

package closing

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// pair returns the services of two nodes that have connected.
func pair(t *testing.T) (own, other *service.Mesh) {
	nodes := zyretest.Mesh(t, 2)
	own = meshtest.Attach(t, nodes[0])
	other = meshtest.Attach(t, nodes[1])
	// A closing Mesh waits four seconds for a peer that is still connected after its own Mesh has closed.
	t.Cleanup(func() {
		if err := own.Close(context.Background()); err != nil {
			t.Error(err)
		}
		if err := nodes[0].Close(context.Background()); err != nil && !errors.Is(err, zyre.ErrUnconfirmed) {
			t.Error(err)
		}
	})
	return own, other
}

func echo(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil }

// serveHook offers a service whose handler calls hook. provoke calls it, and expects its response.
func serveHook(t *testing.T, own, other *service.Mesh, hook func()) (s *service.Service, provoke func()) {
	s = check.Must(own.Serve("hook", func(context.Context, *service.Request) ([]byte, error) {
		hook()
		return nil, nil
	}))
	return s, func() { check.Must(other.Call(t.Context(), "hook", nil)) }
}

func openMesh(t *testing.T, hook func()) instance {
	own, other := pair(t)
	check.Must(other.Serve("echo", echo))
	check.Must(own.Call(t.Context(), "echo", nil))
	_, provoke := serveHook(t, own, other, hook)
	return instance{value: own, node: own.Node(), layer: "services", provoke: provoke, args: map[string]func() []any{
		"Call":      fixed("echo"),
		"CallAll":   fixed("echo"),
		"Stream":    fixed("echo", make([]byte, 100_000)),
		"Instances": fixed("echo"),
		"Serve":     fixed("mine", echo),
		"HandleMap": fixed("@map/m", func(zyre.ID, []byte) {}),
	}}
}

func openSubscription(t *testing.T, hook func()) instance {
	nodes := zyretest.Mesh(t, 2)
	s := check.Must(nodes[0].Subscribe("a"))
	provoke := func() {
		nodes[1].WaitSubscribers(t.Context(), "a", 1)
		nodes[1].Publish(t.Context(), "a", nil)
		for range s.Messages(t.Context()) {
			hook()
			break
		}
	}
	return instance{value: s, provoke: provoke}
}

func openService(t *testing.T, hook func()) instance {
	own, other := pair(t)
	s, provoke := serveHook(t, own, other, hook)
	return instance{value: s, provoke: provoke}
}

func openMap(t *testing.T, hook func()) instance {
	own, other := pair(t)
	meshtest.Close(t, check.Must(shared.Open(t.Context(), other, "m", shared.Options{})))
	m := check.Must(shared.Open(t.Context(), own, "m", shared.Options{File: filepath.Join(t.TempDir(), "m.map")}))
	provoke := func() {
		m.Set(t.Context(), "key", nil)
		for range m.Watch(t.Context(), "") {
			hook()
		}
	}
	return instance{value: m, node: own.Node(), layer: `shared map "m"`, provoke: provoke, args: map[string]func() []any{
		"Set":    fixed("key", []byte("value")),
		"Get":    fixed("key"),
		"Delete": fixed("key"),
	}}
}

func openBox(t *testing.T, hook func()) instance {
	own, other := pair(t)
	open := func(m *service.Mesh) *letters.Box {
		return check.Must(letters.Open(m, filepath.Join(t.TempDir(), "box.db"), letters.Options{}))
	}
	box, sender := open(own), open(other)
	meshtest.Close(t, sender)
	check.Must(0, box.Receive("inbox", func(ctx context.Context, d *letters.Delivery) ([]byte, error) {
		_, err := d.Begin(ctx)
		hook()
		return nil, err
	}))
	absent := letters.Letter{To: zyre.ID{1}}
	return instance{
		value:   box,
		node:    own.Node(),
		layer:   `letter box "`,
		provoke: func() { check.Must(sender.Post(t.Context(), letters.Letter{To: own.Node().ID()})) },
		args: map[string]func() []any{
			"Post":    fixed(absent),
			"Answer":  fixed(check.Must(box.Post(t.Context(), absent))),
			"Cancel":  fixed(check.Must(box.Post(t.Context(), absent))),
			"Receive": fixed("more", func(context.Context, *letters.Delivery) ([]byte, error) { return nil, nil }),
		},
	}
}

// vote returns a lease on the first node, and the last of its three voters, which is on the last.
func vote(t *testing.T) (*lease.Lease, *lease.Voter, []*zyre.Node) {
	nodes := zyretest.Mesh(t, 4)
	var voter *lease.Voter
	var ids []zyre.ID
	for _, node := range nodes[1:] {
		voter = check.Must(lease.Vote(meshtest.Attach(t, node), "job", filepath.Join(t.TempDir(), "job.lease")))
		meshtest.Close(t, voter)
		ids = append(ids, node.ID())
	}
	l := check.Must(lease.Open(meshtest.Attach(t, nodes[0]), "job", lease.Options{Voters: ids}))
	meshtest.Close(t, l)
	return l, voter, nodes
}

func openLease(t *testing.T, _ func()) instance {
	l, _, nodes := vote(t)
	args := map[string]func() []any{"Run": fixed(func(context.Context, *lease.Term) error { return nil })}
	return instance{value: l, args: args, node: nodes[0], layer: `lease "job"`}
}

func openTerm(t *testing.T, _ func()) instance {
	l, _, _ := vote(t)
	args := map[string]func() []any{"Update": fixed(func(tx *lease.Tx) error {
		tx.Set("time", time.Now())
		return nil
	})}
	return instance{value: check.Must(l.Hold(t.Context())), args: args}
}

func openVoter(t *testing.T, _ func()) instance {
	l, voter, nodes := vote(t)
	go l.Hold(t.Context())
	return instance{value: voter, node: nodes[3], layer: `voter of lease "job"`}
}

func openBridge(t *testing.T, _ func()) instance {
	hub := check.Must(server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true, NoLog: true}))
	hub.Start()
	t.Cleanup(hub.Shutdown)
	hub.ReadyForConnections(scenarioTimeout)
	cfg := bridge.Config{URL: hub.ClientURL(), Site: "a", Groups: []string{"CHAT"}, Export: []string{"out"}, Import: []string{"in"}}
	node := zyretest.Start(t, zyre.Config{})
	return instance{value: check.Must(bridge.Connect(t.Context(), node, cfg)), node: node, layer: `bridge of site "a"`}
}
