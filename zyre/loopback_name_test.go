package zyre

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

func TestAnIntroducedNameMustNotResolveToLoopback(t *testing.T) {
	custom := &tunnel.Network{DialFunc: func(ctx context.Context, address string) (net.Conn, error) {
		return tunnel.DialTCP(ctx, nil, address, waitTimeout)
	}}
	for _, c := range []struct {
		host    string
		guarded bool
		want    error
	}{
		{"localhost", true, errLoopbackName},
		{"localhost", false, nil},
		{"127.0.0.1", true, nil},
	} {
		for name, network := range map[string]Network{"system": nil, "custom": custom} {
			n := dialingNode(t, "::", "")
			n.network = network
			address := strings.Replace(listenOnLoopback(t).Addr().String(), "127.0.0.1", c.host, 1)
			nc, err := n.dialEndpoint(t.Context(), address, c.guarded)
			if !errors.Is(err, c.want) {
				t.Errorf("%s, guarded %v, %s network: %v, want %v", c.host, c.guarded, name, err, c.want)
			}
			if err == nil {
				nc.Close()
			}
		}
	}
}
