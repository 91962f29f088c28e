package service_test

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

const ms = time.Millisecond

var slowLink = zyretest.Link{Rate: 125_000, Delay: 5 * ms}

// linked is a caller and an instance, whose service "data" transfers data in several ways.
type linked struct {
	caller, instance *meshtest.Host
	svc              *service.Service
	data             []byte
}

func link(lan *zyretest.LAN, quality zyretest.Link, size int) *linked {
	hosts := meshtest.AddLinked(lan, quality, "ann", "bob")
	l := &linked{caller: hosts[0], instance: hosts[1], data: make([]byte, size)}
	rand.NewChaCha8([32]byte{}).Read(l.data)
	l.svc = check.Must(l.instance.Mesh.Serve("data", l.handle, service.Also("put", "get", "piece", "lines", "hang", "retry")))
	time.Sleep(time.Second)
	return l
}

func (l *linked) handle(ctx context.Context, r *service.Request) ([]byte, error) {
	switch r.Name {
	case "data.put":
		if !bytes.Equal(r.Body, l.data) {
			return nil, errors.New("the request is damaged")
		}
	case "data.get":
		return l.data, nil
	case "data.retry":
		short, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		if r.Send(short, l.data) == nil {
			return nil, errors.New("the context does not end Send")
		}
		fallthrough
	case "data.piece":
		return nil, r.Send(ctx, l.data)
	case "data.lines":
		return nil, r.Send(ctx, slices.Collect(slices.Chunk(l.data, 1000))...)
	case "data.hang":
		<-ctx.Done()
	}
	return nil, nil
}

// move transfers the data once, with a short idle timeout.
func (l *linked) move(ctx context.Context, endpoint string) error {
	var request, want []byte
	if endpoint == "put" {
		request = l.data
	} else {
		want = l.data
	}
	got, err := l.caller.Mesh.Call(ctx, "data."+endpoint, request, service.Patience(1500*ms))
	if err == nil && !bytes.Equal(got, want) {
		return errors.New("the answer is damaged")
	}
	return err
}

func TestSmallCallsOvertakeLargeOnes(t *testing.T) {
	for _, c := range []struct {
		name   string
		link   zyretest.Link
		size   int
		calls  []string
		ways   int // directions that the calls fill
		median time.Duration
	}{
		{"request", slowLink, 2 << 20, []string{"put"}, 1, 300 * ms},
		{"answer", slowLink, 2 << 20, []string{"get"}, 1, 300 * ms},
		{"short parts", slowLink, 2 << 20, []string{"lines"}, 1, 300 * ms},
		{"many requests", slowLink, 50_000, slices.Repeat([]string{"put"}, 80), 1, 300 * ms},
		{"many answers", slowLink, 300_000, slices.Repeat([]string{"get", "piece", "lines"}, 7), 1, 300 * ms},
		{"both ways", slowLink, 4 << 20, []string{"put", "get"}, 2, 600 * ms},
		{"20 Mbit", zyretest.Link{Rate: 2_500_000, Delay: 5 * ms}, 8 << 20, []string{"put"}, 1, 70 * ms},
		{"far", zyretest.Link{Rate: 125_000, Delay: 500 * ms}, 12 << 20, []string{"get"}, 1, 1600 * ms},
		{"64 kbit", zyretest.Link{Rate: 8000, Delay: 5 * ms}, 6 << 20, []string{"get"}, 1, 800 * ms},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.size*len(c.calls) > 2<<20 {
				long.Only(t)
			}
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				l := link(lan, c.link, c.size)
				check.Must(l.caller.Mesh.Call(t.Context(), "data", nil))
				began := time.Now()
				var done atomic.Int32
				for _, endpoint := range c.calls {
					go func() {
						defer done.Add(1)
						if err := l.move(t.Context(), endpoint); err != nil {
							t.Error(err)
						}
					}()
				}
				var trips []time.Duration
				for int(done.Load()) < len(c.calls) {
					time.Sleep(c.median)
					sent := time.Now()
					check.Must(l.caller.Mesh.Call(t.Context(), "data", nil))
					trips = append(trips, time.Since(sent))
				}
				slices.Sort(trips)
				median := trips[len(trips)/2]
				share := float64(c.size*len(c.calls)) / time.Since(began).Seconds() / float64(c.ways*c.link.Rate)
				t.Logf("median %v, slowest %v, %.2f of the rate", median, slices.Max(trips), share)
				if median > c.median || share < 0.9 {
					t.Errorf("want a median of at most %v, and 0.9 of the rate", c.median)
				}
			})
		})
	}
}

func TestALargePieceArrivesAsOne(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		l := link(lan, slowLink, 1<<20)
		for _, name := range []string{"data.piece", "data.retry"} {
			var pieces [][]byte
			for piece, err := range l.caller.Mesh.Stream(t.Context(), name, nil, service.Patience(time.Second)) {
				pieces = append(pieces, check.Must(piece, err))
				time.Sleep(10 * time.Second) // This does not count as idle time.
			}
			if len(pieces) != 2 || !bytes.Equal(pieces[0], l.data) {
				t.Errorf("%s: got %d pieces, the first of %d bytes", name, len(pieces), len(pieces[0]))
			}
		}
	})
}

func TestIdleTimeoutCancelsStalledCalls(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		l := link(lan, slowLink, 1<<20)
		wantEnd := func(why error, call func() error) {
			t.Helper()
			began := time.Now()
			err := call()
			if took := time.Since(began); !errors.Is(err, context.DeadlineExceeded) || !errors.Is(err, why) || took > 3*time.Second {
				t.Errorf("after %v: %v; want %v", took, err, why)
			}
		}
		wantEnd(service.ErrInDoubt, func() error { return l.move(t.Context(), "hang") })
		result := make(chan error)
		go func() { result <- l.move(t.Context(), "put") }()
		time.Sleep(4 * time.Second)
		lan.Partition(l.instance.Host)
		wantEnd(service.ErrInDoubt, func() error { return <-result })
		lan.Heal()
		time.Sleep(3 * time.Second)
		if err := l.move(t.Context(), "put"); err != nil {
			t.Error(err)
		}
		l.instance.Stop()
		time.Sleep(time.Minute)
		wantEnd(service.ErrNoInstance, func() error { return l.move(t.Context(), "get") })
	})
}

func TestClosingAServiceFinishesResponsesInProgress(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		l := link(lan, zyretest.Link{Rate: 8000}, 1<<20)
		time.AfterFunc(time.Second, func() { l.svc.Close(t.Context()) })
		if err := l.move(t.Context(), "get"); err != nil {
			t.Error(err)
		}
	})
}

// A request that has not arrived has not run, so it needs no Idempotent.
func TestAnUnfinishedRequestGoesToAnotherInstance(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		l := link(lan, slowLink, 1<<20)
		result := make(chan error)
		go func() {
			_, err := l.caller.Mesh.Call(t.Context(), "data.put", l.data)
			result <- err
		}()
		time.Sleep(2 * time.Second)
		l.instance.Kill()
		check.Must(meshtest.AddHost(lan, "cyd").Mesh.Serve("data.put", l.handle))
		if err := <-result; err != nil {
			t.Error(err)
		}
	})
}
