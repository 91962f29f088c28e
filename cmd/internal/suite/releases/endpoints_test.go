//go:build long && unix

package releases

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestCallsSkipAReleaseWithoutTheEndpoint(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		released := m.join(old, "serve", "users.get", "--", "cat")
		upgraded := m.join(current, "serve", "users.put", "--", "cat")
		node := zyretest.Start(m.T, zyre.Config{Discard: true, Peers: []string{released.Endpoint, upgraded.Endpoint}})
		caller := meshtest.Attach(m.T, node)
		zyretest.Wait(m.T, func() bool { return len(caller.Instances("users")) == 2 }, "want two instances")
		for range 20 { // Each call has a 50% chance of trying the released instance, until one of them does.
			var by zyre.ID
			answer, err := caller.Call(meshtest.Context(m.T), "users.put", []byte("ann"), service.AnsweredBy(&by))
			if string(answer) != "ann" || by.String() != upgraded.ID {
				m.Fatalf("%s answered %q: %v", by, answer, err)
			}
		}
	})
}

// TestInterruptedCallsBetweenReleases has instances that run a, and a caller that runs b. The first instance that
// gets the call never answers it, and is shut down.
func TestInterruptedCallsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		const handler = `if mkdir taken; then echo "$0 is busy" >first; exec sleep 60; fi; printf moved`
		instances := map[string]*hosttest.Process{}
		for _, name := range []string{"ann", "bob"} {
			instances[name] = m.join(a, "serve", "job", "--drain=200ms", "--", "sh", "-c", handler, name)
		}
		caller := m.start(b, "call", "job", "input", "--idempotent", wait)
		m.awaitText("first", "is busy")
		first := strings.Fields(string(check.Must(os.ReadFile(filepath.Join(m.dir, "first")))))[0]
		instances[first].Signal(os.Interrupt)
		caller.Finish(fields{"type": "ANSWER", "text": "moved"})
	})
}
