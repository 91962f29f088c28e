package farm

import (
	"context"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAnIdempotentCallMovesWhenItsCommandIsStopped(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
		addConfigured(lan, "stops", func(context.Context, string) WorkerConfig {
			return WorkerConfig{Slots: 1, Run: func(context.Context, *Task) error {
				time.Sleep(5 * time.Second)
				return execute.ErrStopped
			}}
		})
		result := make(chan error)
		go func() {
			_, err := caller.Mesh.Call(t.Context(), "test", nil, service.Idempotent())
			result <- err
		}()
		time.Sleep(2 * time.Second)
		addWorker(lan, "stays", 1, false)
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
}

func TestTheJobOfAPlainServiceThatCloses(t *testing.T) {
	for idempotent, want := range map[bool]string{true: slept, false: "failed: the service has ended"} {
		simulate(t, func(t *testing.T, lan *zyretest.LAN, caller *meshtest.Host) {
			closes := meshtest.AddHost(lan, "closes")
			check.Must(closes.Mesh.Serve("test", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			}))
			r := start(t.Context(), caller, Config{Idempotent: idempotent}, 1, "sleep 1s")
			time.Sleep(5 * time.Second)
			addWorker(lan, "stays", 1, false)
			closes.Stop()
			r.want(t, "", map[string]int{want: 1})
		})
	}
}
