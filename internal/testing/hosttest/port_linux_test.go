package hosttest

import (
	"context"
	"net"
	"os/exec"
	"sync"
	"testing"
)

func TestAPortIsFreeWhileOtherTestsStartPrograms(t *testing.T) {
	// Before its first program, package os clones the process once without taking the lock.
	if err := exec.Command("true").Run(); err != nil {
		t.Skip(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var starters sync.WaitGroup
	defer starters.Wait()
	defer cancel()
	for range 4 {
		starters.Go(func() {
			for ctx.Err() == nil {
				_ = exec.Command("true").Run() // only the start matters
			}
		})
	}
	for i := range 500 {
		listener, err := net.Listen("tcp", onLoopback(FreePort(t)))
		if err != nil {
			t.Fatalf("port %d of this test: %v", i+1, err)
		}
		_ = listener.Close() // nothing was sent
	}
}
