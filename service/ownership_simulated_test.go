package service_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"
	"weak"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

// The sizes cover a response that is batched, one that is sent alone, and one that is sent in parts.
func TestAHandlerMayReuseItsResponseBuffer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, quickLink, "ann", "bob")
		var buffer []byte
		check.Must(hosts[1].Mesh.Serve("echo", func(_ context.Context, r *service.Request) ([]byte, error) {
			buffer = append(buffer[:0], r.Body...)
			time.Sleep(10 * ms)
			return buffer, nil
		}, service.Parallel(1)))
		for _, size := range []int{300_000, 1000, 10} {
			for round := range 3 { // The last round gets the responses that the second has stored.
				var callers sync.WaitGroup
				for i := range 8 {
					var opts []service.CallOption
					if round > 0 {
						opts = append(opts, service.Key(fmt.Sprintf("%08d-%08d", size, i)))
					}
					callers.Go(func() {
						request := bytes.Repeat([]byte{byte('a' + i)}, size)
						response := check.Must(hosts[i%2].Mesh.Call(t.Context(), "echo", request, opts...))
						if !bytes.Equal(response, request) {
							t.Errorf("size %d, round %d: call %d got the bytes of another response", size, round, i)
						}
					})
				}
				callers.Wait()
			}
		}
	})
}

func TestAHandlerMayReuseItsFailure(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, quickLink, "ann", "bob")
		failure := &service.Failure{Code: 400}
		check.Must(hosts[1].Mesh.Serve("fail", func(_ context.Context, r *service.Request) ([]byte, error) {
			failure.Text = string(r.Body)
			time.Sleep(10 * ms)
			return nil, failure
		}, service.Parallel(1)))
		var callers sync.WaitGroup
		for i := range 20 {
			callers.Go(func() {
				text := fmt.Sprintf("%300d", i)
				_, err := hosts[0].Mesh.Call(t.Context(), "fail", []byte(text))
				if f, ok := errors.AsType[*service.Failure](err); !ok || f.Text != text {
					t.Errorf("call %d got the failure of another call", i)
				}
			})
		}
		callers.Wait()
	})
}

func TestAChunkMayBeReusedAfterSendHasFailed(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := meshtest.AddLinked(lan, quickLink, "ann", "bob")
		serve(t, hosts[1].Mesh, "stream", func(ctx context.Context, r *service.Request) ([]byte, error) {
			short, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			chunk := bytes.Repeat([]byte("a"), 100_000)
			for r.Send(short, chunk) == nil {
				continue // until the caller grants no more credit
			}
			clear(chunk)
			return nil, nil
		})
		for chunk, err := range hosts[0].Mesh.Stream(t.Context(), "stream", nil) {
			if bytes.IndexByte(check.Must(chunk, err), 0) >= 0 {
				t.Error("a chunk has bytes that were written after Send had returned")
			}
			time.Sleep(2 * time.Second)
		}
	})
}

func TestAStoredResponseDoesNotKeepTheHandlersBuffer(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := meshtest.AddHost(lan, "ann").Mesh
		var buffer weak.Pointer[[1 << 20]byte]
		serve(t, m, "head", func(context.Context, *service.Request) ([]byte, error) {
			large := new([1 << 20]byte)
			buffer = weak.Make(large)
			return large[:10], nil
		})
		check.Must(m.Call(t.Context(), "head", nil, service.Key("0123456789abcdef")))
		time.Sleep(time.Second)
		runtime.GC()
		if buffer.Value() != nil {
			t.Error("a stored response of 10 bytes keeps 1 MiB in memory")
		}
	})
}

// before returns an option that calls f, and then applies option.
func before[Options any](option func(*Options), f func()) func(*Options) {
	return func(o *Options) {
		f()
		option(o)
	}
}

// A call can begin after the loop has ended, when the caller already reuses its buffer. The option makes
// that order certain, because it runs when the call begins.
func TestCallAllCopiesItsRequest(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		m := meshtest.AddHost(lan, "ann").Mesh
		serve(t, m, "echo", func(_ context.Context, r *service.Request) ([]byte, error) { return r.Body, nil })
		request := []byte("first")
		reuseBuffer := before(service.NoWait(), func() { copy(request, "later") })
		var responses []string
		for answer, err := range m.CallAll(t.Context(), "echo", request, reuseBuffer) {
			responses = append(responses, string(check.Must(answer.Body, err)))
		}
		if want := []string{"first"}; !slices.Equal(responses, want) {
			t.Errorf("got the responses %q, want %q", responses, want)
		}
	})
}
