package lease_test

import (
	"context"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"

	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// startMesh starts a node with services, which connects only to the given endpoints. An
// application omits Interface, BeaconPort and Peers, and then discovers its peers automatically.
func startMesh(ctx context.Context, peers ...string) (m *service.Mesh, stop func()) {
	node, err := zyre.Start(ctx, zyre.Config{Discard: true, Interface: "lo", BeaconPort: -1, Peers: peers})
	if err != nil {
		log.Fatal(err)
	}
	m, err = service.Attach(node, service.Options{})
	if err != nil {
		log.Fatal(err)
	}
	return m, func() {
		node.Shutdown(ctx)
	}
}

// Three nodes vote, and one of them does a job. The first term begins after five seconds, because
// new voters grant no votes until then.
func Example() {
	ctx := context.Background()
	dir, err := os.MkdirTemp("", "lease")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(dir)

	// A real voter keeps its file and its ID across restarts: see zyre.LoadID.
	var m *service.Mesh
	var ids []zyre.ID
	var endpoints []string
	for _, name := range []string{"a", "b", "c"} {
		var stop func()
		m, stop = startMesh(ctx, endpoints...)
		defer stop()
		voter, err := lease.Vote(m, "backup", filepath.Join(dir, name))
		if err != nil {
			log.Fatal(err)
		}
		defer voter.Close(ctx)
		ids = append(ids, m.Node().ID())
		endpoints = append(endpoints, m.Node().Endpoints()[0])
	}

	backup, err := lease.Open(m, "backup", lease.Options{Voters: ids})
	if err != nil {
		log.Fatal(err)
	}
	defer backup.Close(ctx)
	err = backup.Run(ctx, func(_ context.Context, term *lease.Term) error {
		// A real job has to stop when its context ends, and sends the epoch with each write.
		fmt.Println("this node has the term", term.Epoch())
		return nil
	})
	if err != nil {
		log.Fatal(err)
	}
}

// The holder serves calls until it is interrupted. If it loses the lease, it stands by again.
func ExampleLease_Run() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	m, shutdown := startMesh(context.Background())
	defer shutdown()
	var voters []zyre.ID // the IDs that "zyre lease vote primary" prints
	l, err := lease.Open(m, "primary", lease.Options{Voters: voters})
	if err != nil {
		log.Fatal(err)
	}
	err = l.Run(ctx, func(ctx context.Context, term *lease.Term) error {
		svc, err := m.Serve("epoch", func(context.Context, *service.Request) ([]byte, error) {
			return fmt.Append(nil, term.Epoch()), nil
		})
		if err != nil {
			return err
		}
		<-ctx.Done()
		return svc.Close(context.WithoutCancel(ctx))
	})
	if err != nil && ctx.Err() == nil {
		log.Fatal(err)
	}
}

// No invoice number is printed twice, whichever nodes run this, and however they fail.
func ExampleTerm_Update() {
	ctx := context.Background()
	m, shutdown := startMesh(ctx)
	defer shutdown()
	var voters []zyre.ID // the IDs that "zyre lease vote invoices" prints
	l, err := lease.Open(m, "invoices", lease.Options{Voters: voters})
	if err != nil {
		log.Fatal(err)
	}
	var number int
	err = l.Run(ctx, func(ctx context.Context, term *lease.Term) error {
		return term.Update(ctx, func(tx *lease.Tx) error {
			last, _ := tx.Get[int]("last")
			number = last + 1
			tx.Set("last", number)
			return nil
		})
	})
	if err != nil {
		log.Fatal(err) // After service.ErrInDoubt, the number may be skipped.
	}
	fmt.Println("invoice", number)
}
