package natsbench

import (
	"context"
	"net"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// echoService describes a service with one unary method, as generated code would.
var echoService = grpc.ServiceDesc{
	ServiceName: "bench.Echo",
	Methods: []grpc.MethodDesc{{
		MethodName: "Echo",
		Handler: func(_ any, _ context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
			request := new(wrapperspb.BytesValue)
			return request, decode(request)
		},
	}},
}

// grpcCall starts a gRPC server and a client with default options, without TLS. It returns a function
// that calls the server.
func grpcCall(b *testing.B) func([]byte) error {
	b.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	server := grpc.NewServer()
	server.RegisterService(&echoService, nil)
	go func() { _ = server.Serve(listener) }() // If it fails, so do the calls.
	b.Cleanup(server.Stop)
	conn, err := grpc.NewClient(listener.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = conn.Close() })
	return func(body []byte) error {
		ctx, cancel := context.WithTimeout(context.Background(), callTimeout)
		defer cancel()
		return conn.Invoke(ctx, "/bench.Echo/Echo", wrapperspb.Bytes(body), new(wrapperspb.BytesValue), grpc.StaticMethod())
	}
}
