// Package grpc_test runs unmodified gRPC over streams. It is a separate module, so that go-zyre
// does not depend on gRPC.
package grpc_test

import (
	"context"
	"net"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	"google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// serve runs a health server that only the peer "client" may query.
func serve(t *testing.T, node *zyre.Node) *health.Server {
	listener, err := node.Listen("tcp", ":50051")
	if err != nil {
		t.Fatal(err)
	}
	server := grpc.NewServer(grpc.UnaryInterceptor(func(ctx context.Context, req any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler) (any, error) {
		from, _ := peer.FromContext(ctx)
		if caller, _, _ := node.WhoIs(from.Addr.String()); caller.Name != "client" {
			return nil, status.Errorf(codes.PermissionDenied, "the caller is %q", caller.Name)
		}
		return next(ctx, req)
	}))
	service := health.NewServer()
	grpc_health_v1.RegisterHealthServer(server, service)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return service
}

func dial(t *testing.T, node *zyre.Node) grpc_health_v1.HealthClient {
	conn, err := grpc.NewClient("passthrough:///server:50051",
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithContextDialer(func(ctx context.Context, address string) (net.Conn, error) {
			return node.Dial(ctx, "tcp", address)
		}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return grpc_health_v1.NewHealthClient(conn)
}

func TestGRPC(t *testing.T) {
	for name, security := range map[string]*zyre.Security{"plain": nil, "secure": {Allow: zyre.AllowAny}} {
		t.Run(name, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			server := zyretest.Start(t, zyre.Config{Name: "server", Security: security})
			service := serve(t, server)
			client := dial(t, zyretest.Start(t, zyre.Config{Name: "client", Security: security}, server))
			request := new(grpc_health_v1.HealthCheckRequest)

			if got, err := client.Check(ctx, request); got.GetStatus() != grpc_health_v1.HealthCheckResponse_SERVING {
				t.Fatalf("unary call: %v, %v", got, err)
			}
			if _, err := dial(t, server).Check(ctx, request); status.Code(err) != codes.PermissionDenied {
				t.Errorf("another caller: %v", err)
			}
			watch, err := client.Watch(ctx, request)
			if err != nil {
				t.Fatal(err)
			}
			for _, want := range []string{"SERVING", "NOT_SERVING"} {
				if got, err := watch.Recv(); got.GetStatus().String() != want {
					t.Fatalf("streaming call: %v, %v, want %s", got, err, want)
				}
				service.Shutdown()
			}
			if err := server.Shutdown(ctx); err != nil {
				t.Error(err)
			}
			if _, err := watch.Recv(); status.Code(err) != codes.Unavailable {
				t.Errorf("after the server has left: %v", err)
			}
		})
	}
}
