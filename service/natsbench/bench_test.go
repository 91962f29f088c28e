// Package natsbench compares calls with those of NATS and gRPC, topics with those of NATS, and a lease's record with
// JetStream, over loopback and in the same run. It is a separate module, so that the library depends on neither:
//
//	cd service/natsbench && go test -bench .
package natsbench

import (
	"context"
	"runtime"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// callTimeout is the deadline of each call, in all systems.
const callTimeout = time.Minute

// startNATS starts a server, and returns a function that connects a client to it.
func startNATS(b *testing.B) func() *nats.Conn {
	b.Helper()
	s, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, NoSigs: true})
	if err != nil {
		b.Fatal(err)
	}
	go s.Start()
	b.Cleanup(s.Shutdown)
	if !s.ReadyForConnections(10 * time.Second) {
		b.Fatal("the server does not start")
	}
	return func() *nats.Conn {
		c, err := nats.Connect(s.ClientURL())
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(c.Close)
		return c
	}
}

// natsCall starts a server, a service and a client. It returns a function that calls the
// service.
func natsCall(b *testing.B) func([]byte) error {
	b.Helper()
	connect := startNATS(b)
	worker, caller := connect(), connect()
	svc, err := micro.AddService(worker, micro.Config{Name: "echo", Version: "1.0.0"})
	if err != nil {
		b.Fatal(err)
	}
	err = svc.AddEndpoint("echo", micro.HandlerFunc(func(r micro.Request) { _ = r.Respond(r.Data()) }))
	if err == nil {
		err = worker.Flush() // Otherwise, the first call may find no responder.
	}
	if err != nil {
		b.Fatal(err)
	}
	return func(body []byte) error {
		_, err := caller.Request("echo", body, callTimeout)
		return err
	}
}

// ourCall does the same with two nodes of this library.
func ourCall(b *testing.B) func([]byte) error {
	b.Helper()
	var all []*service.Mesh
	for _, node := range zyretest.Mesh(b, 2) {
		m, err := service.Attach(node, service.Options{})
		if err != nil {
			b.Fatal(err)
		}
		b.Cleanup(func() { _ = m.Close(context.Background()) })
		all = append(all, m)
	}
	_, err := all[1].Serve("echo", func(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil })
	if err != nil {
		b.Fatal(err)
	}
	return func(body []byte) error {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		defer cancel()
		_, err := all[0].Call(ctx, "echo", body)
		return err
	}
}

// compare runs measure for each system, with a function that makes one call of 64 bytes.
func compare(b *testing.B, measure func(b *testing.B, call func() error)) {
	b.Helper()
	systems := []struct {
		name  string
		start func(*testing.B) func([]byte) error
	}{{"ours", ourCall}, {"nats", natsCall}, {"grpc", grpcCall}}
	for _, system := range systems {
		b.Run(system.name, func(b *testing.B) {
			call := system.start(b)
			body := make([]byte, 64)
			if err := call(body); err != nil { // The first call waits for the connection.
				b.Fatal(err)
			}
			b.ReportAllocs()
			b.ResetTimer()
			measure(b, func() error { return call(body) })
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "calls/s")
		})
	}
}

// BenchmarkOne makes one call after another.
func BenchmarkOne(b *testing.B) {
	compare(b, func(b *testing.B, call func() error) {
		for b.Loop() {
			if err := call(); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// BenchmarkMany keeps 64 calls in progress, if GOMAXPROCS divides 64.
func BenchmarkMany(b *testing.B) {
	compare(b, func(b *testing.B, call func() error) {
		b.SetParallelism(64 / runtime.GOMAXPROCS(0))
		b.RunParallel(func(pb *testing.PB) {
			for pb.Next() {
				if err := call(); err != nil {
					b.Error(err)
					return
				}
			}
		})
	})
}
