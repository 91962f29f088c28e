package service_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// untilDone is a layer that uses up the time for Shutdown, like an HTTP server with an open response.
func untilDone(ctx context.Context) error { return clock.Sleep(ctx, time.Hour) }

func TestShutdownIsAnnouncedBeforeTheFirstLayerCloses(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"))
		serve(t, cat.Mesh, "job", answersAs("cat"))
		bob.Mesh.Node().OnShutdown("HTTP", untilDone)
		go bob.Mesh.Node().Shutdown(within(t, 9*time.Second))
		ann.Mesh.Node().OnShutdown("check", func(context.Context) error {
			check.Equal(t, "a node without services announces it", slices.Contains(ann.Mesh.Node().Groups(), naming.StoppingGroup), false)
			return nil
		})
		defer ann.Mesh.Node().Shutdown(t.Context())
		time.Sleep(time.Second)
		for range 10 {
			check.Equal(t, "from another node", resultOf(ann, "job", ""), "cat")
			check.Equal(t, "from the same node", resultOf(bob, "job", ""), "cat")
		}
		bob.Mesh.Node().Shutdown(t.Context())
	})
}

func TestTheOnlyInstanceClosesInTimeWhileAnotherLayerHangs(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"))
		resultOf(ann, "job", "1s")
		bob.Mesh.Node().OnShutdown("HTTP", untilDone)
		go bob.Mesh.Node().Shutdown(within(t, 9*time.Second))
		time.AfterFunc(20*time.Second, func() { serve(t, cat.Mesh, "job", answersAs("cat")) })
		time.Sleep(6 * time.Second)
		check.Equal(t, "early", resultOf(ann, "job", "1s"), "bob")
		time.Sleep(1500 * ms)
		check.Equal(t, "late", resultOf(ann, "job", "1s"), "cat")
	})
}

func TestAnEndpointStaysOpenForACallThatBeginsDuringShutdown(t *testing.T) {
	for takes, want := range map[string]time.Duration{"20s": 20 * time.Second, "1h": 31 * time.Second} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			serve(t, bob.Mesh, "drive", answersAs("bob"))
			layers := hooks.LayersOf(bob.Mesh.Node())
			layers.Add(&hooks.Layer{Name: "map", Close: func(context.Context) error { return nil }, IsPassive: true})
			serve(t, bob.Mesh, "halt", answersAs("bob"))
			resultOf(ann, "drive", "")
			bob.Mesh.Node().OnShutdown("a call begins meanwhile", func(ctx context.Context) error {
				go resultOf(ann, "drive", takes)
				return clock.Sleep(ctx, time.Second)
			})
			time.AfterFunc(10*time.Second, func() { check.Equal(t, "halt", allResults(ann, "halt"), []string{"bob <nil>"}) })
			began := time.Now()
			check.NoError(t, bob.Mesh.Node().Shutdown(t.Context()))
			check.Equal(t, "duration", time.Since(began).Round(time.Second), want)
		})
	}
}

func TestAFunctionBetweenTwoEndpointsEndsTheCallsOfTheOlderOne(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		stopped := make(chan struct{})
		serve(t, bob.Mesh, "watch", func(context.Context, *service.Request) ([]byte, error) {
			<-stopped
			return []byte("stopped"), nil
		})
		bob.Mesh.Node().OnShutdown("watchers", func(context.Context) error {
			close(stopped)
			return nil
		})
		serve(t, bob.Mesh, "job", answersAs("bob"))
		result := make(chan string, 1)
		go func() { result <- resultOf(ann, "watch", "") }()
		time.Sleep(2 * time.Second)
		check.NoError(t, bob.Mesh.Node().Shutdown(within(t, 100*ms)))
		check.Equal(t, "result", <-result, "stopped")
	})
}

// A crash fails the running call too, but later ones wait for the next instance.
func TestAnEndpointClosesWhenItsHandlerHasLostANewerLayer(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "fetch", func(context.Context, *service.Request) ([]byte, error) {
			time.Sleep(2 * time.Second)
			return nil, syscall.ECONNREFUSED
		}, service.Parallel(1))
		bob.Mesh.Node().OnShutdown("HTTP", untilDone)
		time.Sleep(time.Second)
		time.AfterFunc(time.Second, func() { bob.Mesh.Node().Shutdown(within(t, 20*time.Second)) })
		time.AfterFunc(25*time.Second, func() { serve(t, cat.Mesh, "fetch", answersAs("cat")) })
		var calls sync.WaitGroup
		defer calls.Wait()
		for _, want := range []string{fmt.Sprintf(`call of "fetch": %v (500)`, syscall.ECONNREFUSED), "cat", "cat", "cat"} {
			calls.Go(func() { check.Equal(t, "result", resultOf(ann, "fetch", ""), want) })
			time.Sleep(1500 * ms)
		}
	})
}

func TestAnEndpointStaysOpenForARunningCallWhileAnotherLayerHangs(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "save", answersAs("bob"))
		serve(t, bob.Mesh, "slow", answersAs("bob"))
		for _, takes := range []string{"4s", "", "", ""} {
			resultOf(ann, "save", takes)
		}
		bob.Mesh.Node().OnShutdown("HTTP", untilDone)
		go resultOf(ann, "slow", "9s")
		time.Sleep(time.Second)
		time.AfterFunc(7*time.Second, func() { check.Equal(t, "save", resultOf(ann, "save", "", service.NoWait()), "bob") })
		bob.Mesh.Node().Shutdown(within(t, 10*time.Second))
	})
}

func TestShutdownDoesNotWaitForAnAddressThatIsSwitchedOff(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann := meshtest.AddHost(lan, "ann")
		peers := ann.Mesh.Node().Endpoints()
		ann.PowerOff()
		bob := meshtest.AddHostWith(lan, "bob", zyre.Config{Peers: peers})
		serve(t, bob.Mesh, "job", reverse)
		time.Sleep(2 * time.Second)
		check.NoError(t, bob.Mesh.Node().Shutdown(within(t, 500*ms)))
	})
}

func TestCancelingAStreamAndLeavingItsLoopDoesNotAffectTheNextCall(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", answersAs("bob"))
		for range 20 {
			ctx, cancel := context.WithCancel(t.Context())
			for range ann.Mesh.Stream(ctx, "job", nil) {
				cancel()
			}
			cancel()
			check.Equal(t, "result", resultOf(ann, "job", "1s"), "bob")
		}
	})
}

func TestACallOfAClosedEndpointWaitsForTheNextInstance(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "job.older", answersAs("bob"))
		defer stallShutdown(t, bob, "job.newest")()
		time.AfterFunc(5*time.Second, func() { serve(t, cat.Mesh, "job.newest", answersAs("cat")) })
		check.Equal(t, "result", resultOf(ann, "job.newest", ""), "cat")
	})
}

func TestAnEndpointThatIsOfferedDuringShutdownCloses(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, _, bob, _ *meshtest.Host) {
		bob.Mesh.Node().OnShutdown("late", func(context.Context) error {
			_, err := bob.Mesh.Serve("job", reverse)
			return err
		})
		check.NoError(t, bob.Mesh.Node().Shutdown(within(t, 5*time.Second)))
	})
}

func TestACallerThatIsSwitchedOffDoesNotFailShutdown(t *testing.T) {
	const s = time.Second
	for _, c := range []struct{ off, timeout, takes time.Duration }{
		{timeout: 9 * s, takes: 5 * s},
		{timeout: 3 * s, takes: 2500 * ms},
		{off: 8 * s, timeout: 9 * s, takes: 2 * s}, // It has failed a PING.
	} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			serve(t, bob.Mesh, "job", answersAs("bob"))
			resultOf(ann, "job", "")
			time.Sleep(10 * s)
			ann.PowerOff()
			time.Sleep(c.off)
			began := time.Now()
			check.NoError(t, bob.Mesh.Node().Shutdown(within(t, c.timeout)))
			check.Equal(t, fmt.Sprintf("%+v", c), time.Since(began).Round(s/2), c.takes)
		})
	}
}

// This is why Shutdown waits for a caller that looks switched off.
func TestACallThatAnOutageDelaysDuringShutdownFailsOver(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, zyretest.Link{}, "ann", "bob", "cat")
		ann, bob, cat := hosts[0], hosts[1], hosts[2]
		serve(t, bob.Mesh, "job", answersAs("bob"))
		resultOf(ann, "job", "")
		time.Sleep(10 * time.Second)
		lan.Partition(ann.Host)
		time.AfterFunc(2500*ms, lan.Heal)
		time.AfterFunc(10*time.Second, func() { serve(t, cat.Mesh, "job", answersAs("cat")) })
		go bob.Mesh.Node().Shutdown(within(t, 9*time.Second))
		check.Equal(t, "result", resultOf(ann, "job", ""), "cat")
	})
}

func TestShutdownNamesACallerThatIsSwitchedOff(t *testing.T) {
	for _, c := range []struct {
		timeout  time.Duration
		want     string
		warnings int
	}{
		{10 * ms, "after services had used up the time", 0},
		{600 * ms, `after waiting for the unresponsive caller "ann"`, 1},
		{1500 * ms, `after waiting for the unresponsive caller "ann"`, 1},
	} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			var log strings.Builder
			hosts := meshtest.AddLinked(lan, zyretest.Link{}, "ann", "cat")
			bob := meshtest.AddHostWith(lan, "bob", zyre.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
			serve(t, bob.Mesh, "job", answersAs("bob"))
			for _, caller := range hosts {
				resultOf(caller, "job", "")
			}
			time.Sleep(10 * time.Second)
			hosts[0].PowerOff()
			err := bob.Mesh.Node().Shutdown(within(t, c.timeout))
			check.Equal(t, fmt.Sprint(err), strings.Contains(fmt.Sprint(err), c.want), true)
			check.Equal(t, "warnings in "+log.String(), strings.Count(log.String(), "a recent caller"), c.warnings)
			check.Equal(t, "about ann", strings.Count(log.String(), "peer=ann"), c.warnings)
		})
	}
}

func TestANewerLayerCanCallAnEndpointThatHasClosedToOtherNodes(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "save", answersAs("bob"))
		resultOf(ann, "save", "5s")
		bob.Mesh.Node().OnShutdown("HTTP", func(ctx context.Context) error {
			time.Sleep(time.Second)
			_, err := ann.Mesh.Call(ctx, "save", nil, service.NoWait())
			check.Equal(t, "closed to others", errors.Is(err, service.ErrNoInstance), true)
			_, err = bob.Mesh.Call(ctx, "save", nil)
			return err
		})
		check.NoError(t, bob.Mesh.Node().Shutdown(within(t, 5*time.Second)))
	})
}

// The caller can see the instance before the instance sees the caller.
func TestACallIsNotInDoubtIfItsInstanceStopsWhileTheyConnect(t *testing.T) {
	link := zyretest.Link{Delay: 10 * ms, Jitter: 30 * ms}
	for seed := range uint64(20) {
		zyretest.Simulate(t, seed, func(t *testing.T, lan *zyretest.LAN) {
			ann := meshtest.AddHost(lan, "ann")
			serve(t, meshtest.AddHost(lan, "cat").Mesh, "job", answersAs("cat"))
			time.Sleep(time.Second)
			bob := lan.Host("bob", func(ctx context.Context, _ string) error {
				time.Sleep(10 * ms) // until the links are set
				node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
				serve(t, check.Must(service.Of(node)), "job", answersAs("bob"))
				check.NoError(t, ann.Mesh.Node().WaitFor(ctx, func() bool { return len(ann.Mesh.Node().PeersByGroup("@job")) == 2 }))
				return node.Shutdown(context.Background())
			})
			lan.SetLink(bob, ann.Host, link)
			lan.SetLink(ann.Host, bob, link)
			var calls sync.WaitGroup
			for range 100 {
				time.Sleep(4 * ms)
				calls.Go(func() {
					_, err := ann.Mesh.Call(t.Context(), "job", nil)
					check.NoError(t, err)
				})
			}
			calls.Wait()
		})
	}
}

func TestARetryWithAKeyLeavesAStandby(t *testing.T) {
	simulate(t, zyretest.Link{Delay: 20 * ms}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		key := service.Key("0123456789abcdef")
		serve(t, bob.Mesh, "job", func(context.Context, *service.Request) ([]byte, error) { return nil, service.ErrBusy })
		time.Sleep(time.Second)
		_, err := ann.Mesh.Call(within(t, 10*ms), "job", nil, key)
		check.Equal(t, "in doubt", errors.Is(err, service.ErrInDoubt), true)
		serve(t, cat.Mesh, "job", answersAs("cat"))
		check.Equal(t, "retry", resultOf(ann, "job", "", key), "cat")
	})
}

func TestCancellationReachesTheHandlerWhileTheBodyOfTheLoopRuns(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "run", func(ctx context.Context, r *service.Request) ([]byte, error) {
			if len(r.Body) > 0 {
				return r.Body, nil
			}
			check.NoError(t, r.Send(ctx, []byte("one"), []byte("two")))
			return hang(ctx, r)
		}, service.Parallel(1))
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		var got []string
		for piece, err := range ann.Mesh.Stream(ctx, "run", nil) {
			got = append(got, fmt.Sprintf("%s %t", piece, errors.Is(err, context.Canceled)))
			time.Sleep(time.Second)
			cancel()
			check.Equal(t, "the next call", resultOf(ann, "run", "free"), "free")
		}
		check.Equal(t, "chunks", got, []string{"one false", " true"})
	})
}
