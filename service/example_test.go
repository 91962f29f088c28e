package service_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log"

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
	m, err = service.Of(node)
	if err != nil {
		log.Fatal(err)
	}
	return m, func() { node.Shutdown(ctx) }
}

// One node offers a service, and another one calls it. Call waits until the nodes have connected.
func Example() {
	ctx := context.Background()
	worker, stopWorker := startMesh(ctx)
	defer stopWorker()
	_, err := worker.Serve("upper", func(_ context.Context, r *service.Request) ([]byte, error) {
		return bytes.ToUpper(r.Body), nil
	})
	if err != nil {
		log.Fatal(err)
	}

	caller, stopCaller := startMesh(ctx, worker.Node().Endpoints()[0])
	defer stopCaller()
	answer, err := caller.Call(ctx, "upper", []byte("hello"))
	fmt.Printf("%s %v\n", answer, err)
	// Output: HELLO <nil>
}

// Requests and answers are Go values. An instance in the same program counts like any other.
func ExampleFunc() {
	ctx := context.Background()
	m, stop := startMesh(ctx)
	defer stop()
	type rectangle struct{ Width, Height int }
	_, err := m.Serve("area", service.Func(func(_ context.Context, r rectangle) (int, error) {
		return r.Width * r.Height, nil
	}))
	if err != nil {
		log.Fatal(err)
	}

	fmt.Println(service.Do[int](ctx, m, "area", rectangle{Width: 3, Height: 4}))
	// Output: 12 <nil>
}

// The error of a call shows whether the handler ran.
func ExampleFailure() {
	ctx := context.Background()
	m, stop := startMesh(ctx)
	defer stop()
	_, err := m.Serve("print", func(context.Context, *service.Request) ([]byte, error) {
		return nil, service.Fail(503, "out of paper")
	})
	if err != nil {
		log.Fatal(err)
	}

	for _, name := range []string{"print", "scan"} {
		_, err := m.Call(ctx, name, nil, service.NoWait())
		failure, failed := errors.AsType[*service.Failure](err)
		switch {
		case errors.Is(err, service.ErrNoInstance), errors.Is(err, service.ErrBusy):
			fmt.Println(name, "did not run")
		case errors.Is(err, service.ErrInDoubt):
			fmt.Println(name, "may have run")
		case failed:
			fmt.Println(name, "failed:", failure.Code, failure.Text)
		}
	}
	// Output:
	// print failed: 503 out of paper
	// scan did not run
}

// The caller receives each piece while the handler is still running.
func ExampleMesh_Stream() {
	ctx := context.Background()
	m, stop := startMesh(ctx)
	defer stop()
	_, err := m.Serve("build", func(ctx context.Context, r *service.Request) ([]byte, error) {
		if err := r.Send(ctx, []byte("compiling"), []byte("linking")); err != nil {
			return nil, err
		}
		return []byte("done"), nil
	})
	if err != nil {
		log.Fatal(err)
	}

	for piece, err := range m.Stream(ctx, "build", nil) {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Printf("%s\n", piece)
	}
	// Output:
	// compiling
	// linking
	// done
}

// Of returns the same Mesh to every part of a program, and Shutdown closes it with the node.
func ExampleOf() {
	ctx := context.Background()
	node, err := zyre.Start(ctx, zyre.Config{Name: "kitchen", Discard: true, Interface: "lo", BeaconPort: -1})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Shutdown(ctx)
	m, err := service.Of(node)
	if err != nil {
		log.Fatal(err)
	}

	_, err = m.Serve("greet", service.Func(func(_ context.Context, name string) (string, error) {
		return "hello, " + name, nil
	}))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(service.Do[string](ctx, m, "greet", "Ann"))
	// Output: hello, Ann <nil>
}

// A typed handler gets the details of its request from the context.
func ExampleRequestOf() {
	ctx := context.Background()
	m, stop := startMesh(ctx)
	defer stop()
	_, err := m.Serve("door.open", service.Func(func(ctx context.Context, _ struct{}) (bool, error) {
		r := service.RequestOf(ctx)
		fmt.Println(r.Name, "called by this node:", r.Caller == m.Node().ID())
		return true, nil
	}))
	if err != nil {
		log.Fatal(err)
	}

	fmt.Println(service.Do[bool](ctx, m, "door.open", struct{}{}))
	// Output:
	// door.open called by this node: true
	// true <nil>
}
