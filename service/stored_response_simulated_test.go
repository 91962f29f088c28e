package service

import (
	"context"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/service/engine"
)

// Limits.KeyBytes counts only responses, so a stored one must not keep its request in memory.
func TestAStoredResponseDoesNotKeepItsRequest(t *testing.T) {
	withLoneMesh(t, func(t *testing.T, m *Mesh) {
		var stored *engine.Run
		_, err := m.Serve("pay", func(_ context.Context, r *Request) ([]byte, error) {
			stored = r.exec.engineRun
			return nil, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := m.Call(t.Context(), "pay", []byte("request"), Key("0123456789abcdef")); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		m.mu.Lock()
		defer m.mu.Unlock()
		if stored.Ref != nil {
			t.Error("the stored run refers to its execution, which contains the request")
		}
	})
}
