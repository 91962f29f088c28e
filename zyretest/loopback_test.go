package zyretest

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestSecureNodesConnectOnLoopback(t *testing.T) {
	cfg := zyre.Config{Security: &zyre.Security{Allow: zyre.AllowAny}}
	if peers := Start(t, cfg, Start(t, cfg)).Peers(); len(peers) != 1 {
		t.Errorf("peers: %v", peers)
	}
}
