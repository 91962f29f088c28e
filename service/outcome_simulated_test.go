package service_test

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// shortQueues starts three connected hosts. The send queues of bob are short.
func shortQueues(lan *zyretest.LAN) (ann, bob, cat *meshtest.Host) {
	ann = meshtest.AddHost(lan, "ann")
	bob = meshtest.AddHostWith(lan, "bob", zyre.Config{Limits: zyre.Limits{QueueMsgs: 8}})
	cat = meshtest.AddHost(lan, "cat")
	time.Sleep(2 * time.Second)
	return ann, bob, cat
}

// fillQueue disconnects the cable of to, and fills the queue that from has for it.
func fillQueue(t *testing.T, lan *zyretest.LAN, from, to *meshtest.Host) {
	lan.Partition(to.Host)
	for range 1000 {
		if from.Mesh.Node().Whisper(within(t, time.Second), to.ID(), make([]byte, 10_000)) != nil {
			return
		}
	}
	t.Fatal("the queue does not fill")
}

// serveUntil offers the service "job", whose handlers answer when release is closed.
func serveUntil(h *meshtest.Host, release <-chan struct{}) *service.Service {
	return check.Must(h.Mesh.Serve("job", func(context.Context, *service.Request) ([]byte, error) {
		<-release
		return []byte("done"), nil
	}))
}

func TestServiceCloseIgnoresABlockedPeerThatNeverCalledIt(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob, cat := shortQueues(lan)
		release := make(chan struct{})
		serveUntil(bob, release)
		go cat.Mesh.Call(t.Context(), "job", nil)
		offer := check.Must(bob.Mesh.Serve("print", answerNothing))
		check.Must(ann.Mesh.Call(t.Context(), "print", nil))
		time.Sleep(time.Second)
		fillQueue(t, lan, bob, cat)
		close(release)
		time.Sleep(ms)
		if err := offer.Close(within(t, time.Second)); err != nil {
			t.Error(err)
		}
	})
}

func TestCloseReportsAResponseThatItDrops(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		_, bob, cat := shortQueues(lan)
		release := make(chan struct{})
		offer := serveUntil(bob, release)
		go cat.Mesh.Call(t.Context(), "job", nil)
		time.Sleep(time.Second)
		fillQueue(t, lan, bob, cat)
		close(release)
		time.Sleep(ms)
		if err := offer.Close(within(t, time.Second)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Service.Close returned %v", err)
		}
		if err := bob.Mesh.Close(within(t, time.Second)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Mesh.Close returned %v", err)
		}
	})
}

func TestABlockedCallerDoesNotDelayAnotherWithTheSameKey(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob, cat := shortQueues(lan)
		release := make(chan struct{})
		serveUntil(bob, release)
		key := service.Key("0123456789abcdef")
		go cat.Mesh.Call(t.Context(), "job", nil, key)
		time.Sleep(time.Second)
		fillQueue(t, lan, bob, cat)
		time.AfterFunc(100*ms, func() { close(release) })
		if _, err := ann.Mesh.Call(within(t, time.Second), "job", nil, key); err != nil {
			t.Error(err)
		}
	})
}

func TestCallsAvoidASilentInstanceUntilItRecovers(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		ann, bob, cat := shortQueues(lan)
		check.Must(bob.Mesh.Serve("job", answerNothing))
		check.Must(cat.Mesh.Serve("job", answerNothing))
		answeredByCat := func() (n int) {
			for range 40 {
				var by zyre.ID
				if _, err := ann.Mesh.Call(within(t, time.Second), "job", nil, service.AnsweredBy(&by)); err != nil {
					t.Fatal(err)
				}
				if by == cat.ID() {
					n++
				}
			}
			return n
		}
		time.Sleep(time.Second)
		lan.Partition(cat.Host)
		time.Sleep(10 * time.Second)
		if peer, _ := ann.Mesh.Node().Peer(cat.ID()); peer.State != zyre.Silent {
			t.Fatalf("the peer is %v", peer.State)
		}
		answeredByCat()
		lan.Heal()
		time.Sleep(10 * time.Second)
		if answeredByCat() == 0 {
			t.Error("the instance gets no calls after it has recovered")
		}
	})
}

func TestAnInterruptedStreamIsCompleteOrFails(t *testing.T) {
	faults := map[string]func(*zyretest.LAN, *linked){
		"reset":     func(lan *zyretest.LAN, l *linked) { lan.Reset(l.caller.Host, l.instance.Host) },
		"kill":      func(_ *zyretest.LAN, l *linked) { l.instance.Kill() },
		"power cut": func(_ *zyretest.LAN, l *linked) { l.instance.PowerOff() },
		"close":     func(_ *zyretest.LAN, l *linked) { l.instance.Mesh.Close(endedContext()) },
	}
	for name, fault := range faults {
		for _, endpoint := range []string{"data.get", "data.lines"} {
			t.Run(name+"/"+endpoint, func(t *testing.T) {
				zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
					l := link(lan, slowLink, 1<<20)
					var got []byte
					var failure error
					var reader sync.WaitGroup
					reader.Go(func() {
						for piece, err := range l.caller.Mesh.Stream(within(t, time.Hour), endpoint, nil) {
							got = append(got, piece...)
							failure = err
						}
					})
					time.Sleep(3 * time.Second)
					fault(lan, l)
					reader.Wait()
					isComplete := bytes.Equal(got, l.data)
					claimsNotRun := errors.Is(failure, service.ErrNoInstance) || errors.Is(failure, service.ErrBusy)
					if !bytes.HasPrefix(l.data, got) || isComplete != (failure == nil) || claimsNotRun {
						t.Errorf("%d of %d bytes, and the error %v", len(got), len(l.data), failure)
					}
				})
			})
		}
	}
}

func TestAResponseOverTheCallersMessageLimitEndsTheCall(t *testing.T) {
	for _, size := range []int{1500, 10_000, 300_000} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			ann := meshtest.AddHostWith(lan, "ann", zyre.Config{Limits: zyre.Limits{Message: 1000}})
			check.Must(meshtest.AddHost(lan, "bob").Mesh.Serve("get", func(context.Context, *service.Request) ([]byte, error) {
				return make([]byte, size), nil
			}))
			_, err := ann.Mesh.Call(within(t, time.Minute), "get", nil)
			if f, ok := errors.AsType[*service.Failure](err); !ok || f.Code != 413 {
				t.Errorf("%d bytes: got %v, want code 413", size, err)
			}
		})
	}
}

func endedContext() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}
