package shared_test

import (
	"context"
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestTheErrorSaysWhatIsClosed(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ctx := t.Context()
		mesh := meshtest.AddHost(lan, "a").Mesh
		m := check.Must(shared.Open(ctx, mesh, "config", shared.Options{}))
		expect := func(want string) {
			var last error
			for _, last = range m.Watch(ctx, "") {
			}
			for _, err := range []error{last, m.Set(ctx, "k", nil)} {
				if !errors.Is(err, zyre.ErrClosed) || err.Error() != want {
					t.Errorf("got %v, want %s", err, want)
				}
			}
		}
		check.NoError(t, m.Close(ctx))
		expect(`shared map "config" is closed`)
		mesh.Node().OnShutdown("check", func(context.Context) error {
			expect("zyre: node is closed")
			return nil
		})
		check.NoError(t, mesh.Node().Shutdown(ctx))
	})
}
