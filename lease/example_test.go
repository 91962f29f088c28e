package lease_test

import (
	"context"
	"fmt"
	"log"
	"os"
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
	term, err := backup.Hold(ctx)
	if err != nil {
		log.Fatal(err)
	}
	defer term.Close(ctx)
	// The job has to stop when term.Context ends, and sends the epoch with each write.
	fmt.Println("this node has the term", term.Epoch())
}
