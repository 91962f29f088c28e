package service_test

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestACallSurvivesWhatItsSessionSurvives(t *testing.T) {
	const outage = 29 * time.Second // just below Config.Expired
	faults := map[string]func(lan *zyretest.LAN, caller, instance *zyretest.Host){
		"reset":             (*zyretest.LAN).Reset,
		"cut from caller":   (*zyretest.LAN).Cut,
		"cut from instance": func(lan *zyretest.LAN, caller, instance *zyretest.Host) { lan.Cut(instance, caller) },
		"partition":         func(lan *zyretest.LAN, caller, _ *zyretest.Host) { lan.Partition(caller) },
	}
	for name, fault := range faults {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				hosts := meshtest.AddLinked(lan, zyretest.Link{Delay: time.Second / 10}, "ann", "bob")
				ann, bob := hosts[0], hosts[1]
				var runs atomic.Int32
				serve(t, bob.Mesh, "job", func(context.Context, *service.Request) ([]byte, error) {
					runs.Add(1)
					time.Sleep(time.Second)
					return []byte("done"), nil
				})
				time.Sleep(5 * time.Second)
				result := make(chan error)
				go func() {
					_, err := ann.Mesh.Call(t.Context(), "job", nil)
					result <- err
				}()
				time.Sleep(1150 * time.Millisecond) // the response is in flight
				fault(lan, ann.Host, bob.Host)
				time.Sleep(outage)
				lan.Heal()
				if err := <-result; err != nil || runs.Load() != 1 {
					t.Errorf("the handler ran %d times, and the call returns %v", runs.Load(), err)
				}
			})
		})
	}
}
