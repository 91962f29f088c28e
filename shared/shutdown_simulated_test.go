package shared_test

import (
	"errors"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestShutdownWaitsForASilentMemberOnlyAfterAWrite(t *testing.T) {
	for silence := time.Duration(0); silence <= 16*time.Second; silence += long.Pick(8*time.Second, time.Second) {
		for _, written := range []int{0, 1, 100_000} {
			zyretest.Simulate(t, uint64(silence), func(t *testing.T, lan *zyretest.LAN) {
				server := meshtest.AddHost(lan, "server")
				laptop := meshtest.AddHost(lan, "laptop")
				sm := check.Must(shared.Open(t.Context(), server.Mesh, "settings", shared.Options{}))
				other := check.Must(shared.Open(t.Context(), laptop.Mesh, "settings", shared.Options{}))
				check.NoError(t, sm.Set(t.Context(), "bound", []byte("x"), shared.Bound()))
				check.NoError(t, other.Set(t.Context(), "large", make([]byte, 100_000)))
				time.Sleep(30*time.Second + silence)
				laptop.PowerOff()
				if written > 0 {
					check.NoError(t, sm.Set(t.Context(), "new", make([]byte, written)))
				}
				time.Sleep(silence)
				began := time.Now()
				err := server.Mesh.Node().Shutdown(t.Context())
				took := time.Since(began)
				isRight := err == nil && took < 3*time.Second
				if written > 0 {
					isRight = errors.Is(err, zyre.ErrUnconfirmed)
				}
				if !isRight {
					t.Errorf("%d bytes written, %v of silence: Shutdown took %v: %v", written, silence, took, err)
				}
			})
		}
	}
}
