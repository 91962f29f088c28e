package service_test

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAGracefulStopLosesNoAnswer(t *testing.T) {
	for _, size := range []int{2, 1000, 300_000} {
		simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
			serve(t, bob.Mesh, "job", func(ctx context.Context, _ *service.Request) ([]byte, error) {
				time.Sleep(2 * time.Second)
				_, err := bob.Mesh.Call(ctx, "store", nil)
				return make([]byte, size), err
			})
			serve(t, ann.Mesh, "store", reverse)
			var calls sync.WaitGroup
			defer calls.Wait()
			for range 40 {
				calls.Go(func() {
					if answer, err := ann.Mesh.Call(t.Context(), "job", nil); err != nil || len(answer) != size {
						t.Errorf("%d of %d bytes: %v", len(answer), size, err)
					}
				})
			}
			time.Sleep(time.Second)
			if err := errors.Join(bob.Mesh.Close(t.Context()), bob.Mesh.Node().Close(t.Context())); err != nil {
				t.Error(err)
			}
		})
	}
}

func TestCallsInFlightDuringShutdownFailOver(t *testing.T) {
	t.Run("the round trip is known", func(t *testing.T) { crossAStop(t, time.Minute) })
	t.Run("the link has just become slow", func(t *testing.T) { crossAStop(t, 0) })
}

func crossAStop(t *testing.T, after time.Duration) {
	simulate(t, zyretest.Link{Delay: 500 * ms}, func(t *testing.T, ann, bob, cat *meshtest.Host) {
		serve(t, bob.Mesh, "job", reverse)
		serve(t, cat.Mesh, "job", reverse)
		time.Sleep(after + 500*ms)
		var calls sync.WaitGroup
		defer calls.Wait()
		for i := range 40 {
			calls.Go(func() {
				time.Sleep(time.Duration(i) * 50 * ms)
				if _, err := ann.Mesh.Call(within(t, time.Minute), "job", nil); err != nil {
					t.Errorf("call %d: %v", i, err)
				}
			})
		}
		time.Sleep(time.Second)
		bob.Mesh.Close(t.Context())
	})
}

func TestForcedCloseNotifiesBothSides(t *testing.T) {
	simulate(t, zyretest.Link{Rate: 125_000}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", hang)
		serve(t, bob.Mesh, "large", func(context.Context, *service.Request) ([]byte, error) { return make([]byte, 4<<20), nil })
		canceled := make(chan struct{})
		serve(t, ann.Mesh, "other", func(ctx context.Context, r *service.Request) ([]byte, error) {
			defer close(canceled)
			return hang(ctx, r)
		})
		var calls sync.WaitGroup
		for _, name := range []string{"job", "large"} {
			calls.Go(func() {
				_, err := ann.Mesh.Call(within(t, time.Minute), name, nil)
				if failure, ok := errors.AsType[*service.Failure](err); !ok || failure.Code != 500 {
					t.Errorf("%s: %v", name, err)
				}
			})
		}
		calls.Go(func() {
			if _, err := bob.Mesh.Call(t.Context(), "other", nil); !errors.Is(err, zyre.ErrClosed) || !errors.Is(err, service.ErrInDoubt) {
				t.Errorf("the call of the node that closes: %v", err)
			}
		})
		time.Sleep(time.Second)
		if err := bob.Mesh.Close(within(t, 0)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Close: %v", err)
		}
		calls.Wait()
		<-canceled
	})
}

func TestCloseFailsCallsThatAwaitAnInstance(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, _, _ *meshtest.Host) {
		time.AfterFunc(time.Second, func() { ann.Mesh.Close(context.Background()) })
		if _, err := ann.Mesh.Call(within(t, time.Minute), "nobody", nil); !errors.Is(err, zyre.ErrClosed) || !errors.Is(err, service.ErrNoInstance) {
			t.Error(err)
		}
	})
}

func TestAHandlerDoesNotWaitForItsOwnNodeThatCloses(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "inner", reverse)
		serve(t, bob.Mesh, "outer", func(ctx context.Context, _ *service.Request) ([]byte, error) {
			go bob.Mesh.Close(context.Background())
			time.Sleep(time.Second)
			if _, err := bob.Mesh.Call(ctx, "inner", nil); !errors.Is(err, zyre.ErrClosed) {
				t.Error(err)
			}
			return nil, nil
		})
		check.Must(ann.Mesh.Call(within(t, 2*time.Second), "outer", nil))
	})
}

func TestAHandlerClosesItsService(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		svc := make(chan *service.Service, 1)
		svc <- serve(t, bob.Mesh, "quit", func(context.Context, *service.Request) ([]byte, error) {
			return []byte("bye"), errors.Join((<-svc).Close(context.Background()), bob.Mesh.Close(context.Background()))
		})
		pieces := 0
		for piece, err := range ann.Mesh.Stream(within(t, time.Second), "quit", nil) {
			pieces++
			if err := errors.Join(err, ann.Mesh.Close(context.Background())); err != nil || string(piece) != "bye" {
				t.Errorf("%q, %v", piece, err)
			}
		}
		if pieces != 1 {
			t.Errorf("got %d pieces, want 1", pieces)
		}
	})
}

func TestAServiceIsOfferedAgainWhileTheOldOneEnds(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		old := serve(t, bob.Mesh, "job", hang)
		go ann.Mesh.Call(t.Context(), "job", nil)
		time.Sleep(time.Second)
		if err := old.Close(within(t, ms)); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		serve(t, bob.Mesh, "job", reverse)
		old.Close(t.Context())
		for _, name := range []string{"job", "job.$ping"} {
			if _, err := ann.Mesh.Call(within(t, time.Second), name, nil); err != nil {
				t.Error(err)
			}
		}
	})
}

func TestHandlerCallsGoexit(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", func(context.Context, *service.Request) ([]byte, error) {
			runtime.Goexit()
			return nil, nil
		}, service.Parallel(1))
		for range 2 {
			_, err := ann.Mesh.Call(within(t, time.Second), "job", nil)
			if failure, ok := errors.AsType[*service.Failure](err); !ok || failure.Code != 500 {
				t.Error(err)
			}
		}
	})
}

func TestOnlyAPatientMeshWaitsForALongHandler(t *testing.T) {
	for _, patient := range []bool{false, true} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			ann := meshtest.AddHost(lan, "ann")
			lan.Host("bob", func(ctx context.Context, _ string) error {
				node := check.Must(zyre.Start(ctx, zyre.Config{Discard: true}))
				defer node.Close(ctx)
				m := check.Must(service.Attach(node, service.Options{Patient: patient}))
				begun := make(chan struct{})
				serve(t, m, "job", func(ctx context.Context, _ *service.Request) ([]byte, error) {
					close(begun)
					select {
					case <-time.After(10 * time.Minute):
					case <-ctx.Done():
					}
					return nil, ctx.Err()
				})
				<-begun
				return m.Close(ctx)
			})
			time.Sleep(time.Second)
			if _, err := ann.Mesh.Call(t.Context(), "job", nil); (err == nil) != patient {
				t.Errorf("Patient is %v: %v", patient, err)
			}
			time.Sleep(time.Second)
		})
	}
}

// A handler may use whatever was opened before its service, even though the Mesh was created first.
func TestShutdownDrainsAServiceBeforeOlderLayers(t *testing.T) {
	simulate(t, zyretest.Link{}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		node := bob.Mesh.Node()
		var isStoreClosed atomic.Bool
		node.OnShutdown("store", func(context.Context) error {
			isStoreClosed.Store(true)
			return nil
		})
		newest := hooks.LayersOf(node).Top()
		check.Must(bob.Mesh.Serve("closed", reverse)).Close(t.Context())
		if top := hooks.LayersOf(node).Top(); top != newest {
			t.Errorf("%s is still registered", top.Name)
		}
		serve(t, bob.Mesh, "job", func(context.Context, *service.Request) ([]byte, error) {
			time.Sleep(10 * time.Second)
			return fmt.Append(nil, isStoreClosed.Load()), nil
		})
		shutdown := make(chan error, 1)
		time.AfterFunc(time.Second, func() { shutdown <- node.Shutdown(t.Context()) })
		if answer, err := ann.Mesh.Call(t.Context(), "job", nil); string(answer) != "false" {
			t.Errorf("the store was closed: %s, %v", answer, err)
		}
		if err := <-shutdown; err != nil || !isStoreClosed.Load() {
			t.Errorf("Shutdown: %v", err)
		}
	})
}

func TestCloseDoesNotWaitForACallerWhoseMeshIsClosed(t *testing.T) {
	for name, gap := range map[string]time.Duration{"earlier": time.Second, "at the same time": 0} {
		t.Run(name, func(t *testing.T) {
			simulate(t, zyretest.Link{Delay: ms}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
				serve(t, bob.Mesh, "job", reverse)
				check.Must(ann.Mesh.Call(t.Context(), "job", nil))
				time.Sleep(time.Second)
				go ann.Mesh.Close(t.Context())
				time.Sleep(gap)
				began := time.Now()
				if err := bob.Mesh.Close(t.Context()); err != nil {
					t.Error(err)
				}
				if took := time.Since(began); took > 100*ms {
					t.Errorf("Close took %v", took)
				}
				if _, err := service.Attach(ann.Mesh.Node(), service.Options{}); err != nil {
					t.Errorf("the caller's node cannot get a new Mesh: %v", err)
				}
			})
		})
	}
}

func TestANodeThatAnswersProbesCanGetANewMesh(t *testing.T) {
	simulate(t, zyretest.Link{Delay: ms}, func(t *testing.T, ann, bob, _ *meshtest.Host) {
		serve(t, bob.Mesh, "job", reverse)
		mesh := ann.Mesh
		for range 20 {
			check.Must(mesh.Call(t.Context(), "job", nil))
			time.Sleep(time.Second)
			mesh.Close(t.Context())
			time.Sleep(time.Minute)
			mesh = check.Must(service.Attach(mesh.Node(), service.Options{}))
		}
		mesh.Close(t.Context())
	})
}
