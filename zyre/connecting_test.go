package zyre

import (
	"os"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

func TestAnUnreachableHostHasNotRefused(t *testing.T) {
	for cause, want := range map[error]bool{syscall.EHOSTUNREACH: false, syscall.EHOSTDOWN: false, syscall.ECONNREFUSED: true} {
		err := &link.DialError{Causes: []link.DialCause{{Err: os.NewSyscallError("connect", cause)}}}
		check.Equal(t, cause.Error(), hasRefused(&node.Attempt{Failed: err.Error(), Err: err}), want)
	}
}

func TestAFailedDialEndsTheWaitForOnlyThatRememberedMember(t *testing.T) {
	var n Node
	at := func(port uint16) []zre.Endpoint { return []zre.Endpoint{{Host: "192.0.2.1", Port: port}} }
	for port := uint16(1); port <= 3; port++ {
		n.mu.dialed.started(&node.Dial{Endpoints: at(port), Key: curve.Key{byte(port)}, Guarded: true}, 10)
	}
	n.mu.dialed.failed(at(1), syscall.ECONNREFUSED)
	n.mu.dialed.failed(at(2), link.ErrTimeout)
	var awaited []string
	for _, p := range n.pendingRemembered(0, newMeshView(nil, nil)) {
		awaited = append(awaited, p.Address)
	}
	check.Equal(t, "awaited", awaited, []string{"tcp://192.0.2.1:2", "tcp://192.0.2.1:3"})
}
