package service_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func answerNothing(context.Context, *service.Request) ([]byte, error) { return nil, nil }

func TestAnInstanceWithALowLimitIsSkipped(t *testing.T) {
	for _, limit := range []int{8, 32, 500} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			caller := meshtest.AddHost(lan, "caller")
			tiny := meshtest.AddHostWith(lan, "tiny", zyre.Config{Limits: zyre.Limits{Message: limit}})
			for _, h := range []*meshtest.Host{tiny, meshtest.AddHost(lan, "normal")} {
				check.Must(h.Mesh.Serve("store", answerNothing))
			}
			time.Sleep(2 * time.Second)
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			for _, size := range []int{0, 1000, 5000, 100_000} {
				for range 8 {
					if _, err := caller.Mesh.Call(ctx, "store", make([]byte, size)); err != nil {
						t.Fatalf("%d bytes beside a limit of %d: %v", size, limit, err)
					}
				}
			}
			_, err := caller.Mesh.Call(ctx, "store", make([]byte, 1000), service.To(tiny.ID()))
			if !errors.Is(err, zyre.ErrTooLarge) || errors.Is(err, service.ErrInDoubt) {
				t.Errorf("a call that only the limit of %d could serve: %v", limit, err)
			}
		})
	}
}

func TestAMemberWithManyNodesCannotBlockAnUnguardedService(t *testing.T) {
	members := meshtest.NewRoster(t, "ann call print\n", "keeper", "ann", "guest")
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const name = "map/m.read"
		keeper := meshtest.AddHostWith(lan, "keeper", members.Config("keeper"))
		ann := meshtest.AddHostWith(lan, "ann", members.Config("ann"))
		follow := func(ctx context.Context, r *service.Request) ([]byte, error) {
			if string(r.Body) == "follow" {
				<-ctx.Done()
			}
			return nil, nil
		}
		check.Must(keeper.Mesh.Serve(name, follow, service.Parallel(4), service.Waiting(4)))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		for i := range 4 {
			guest := meshtest.AddHostWith(lan, fmt.Sprint("guest", i), members.Unchecked("guest"))
			for range 2 {
				go guest.Mesh.Call(ctx, name, []byte("follow"))
			}
		}
		time.Sleep(5 * time.Second)
		if _, err := ann.Mesh.Call(ctx, name, nil); err != nil {
			t.Error(err)
		}
	})
}

func TestADescriptionIsLimited(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{}, "ann", "bob")
		for name, size := range map[string]int{"short": 100_000, "long": 1 << 20} {
			check.Must(hosts[1].Mesh.Serve(name, answerNothing, service.Version(strings.Repeat("1", size))))
		}
		check.Must(hosts[0].Mesh.Call(t.Context(), "short.$stats", nil))
		_, err := hosts[0].Mesh.Call(t.Context(), "long.$stats", nil)
		if f, ok := errors.AsType[*service.Failure](err); !ok || f.Code != 413 {
			t.Errorf("got %v, want code 413", err)
		}
	})
}
