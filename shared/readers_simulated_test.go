package shared

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestAListenerWithALowLimitMissesOnlyItsOwnEntries(t *testing.T) {
	for _, limit := range []int{8, 32, 64 << 10} {
		simulate(t, func(s *scene) {
			writer := s.open(s.host("writer", 0))
			reader := s.open(s.host("reader", 0))
			guest := meshtest.AddHostWith(s.lan, "guest", zyre.Config{Limits: zyre.Limits{Message: limit}})
			s.must(guest.Mesh.Node().Join(writer.group))
			for _, size := range []int{1 << 20, 100_000, 20_000, 1} {
				time.Sleep(10 * time.Second)
				value := strings.Repeat("v", size)
				s.set(writer, "k", value)
				time.Sleep(time.Second)
				if e, _ := reader.Get("k"); len(e.Value) != size {
					s.Errorf("beside a limit of %d, the reader has %d of %d bytes", limit, len(e.Value), size)
				}
			}
		})
	}
}

func TestAListenerWithALowLimitDoesNotFailALoneWriter(t *testing.T) {
	simulate(t, func(s *scene) {
		writer := s.open(s.host("writer", 0))
		guest := meshtest.AddHostWith(s.lan, "guest", zyre.Config{Limits: zyre.Limits{Message: 64 << 10}})
		s.must(guest.Mesh.Node().Join(writer.group))
		time.Sleep(10 * time.Second)
		s.set(writer, "k", strings.Repeat("v", 100_000))
	})
}

// setMany writes more than a caller's flow control window holds.
func (s *scene) setMany(m *Map, keys int) {
	for i := range keys {
		s.set(m, fmt.Sprint("key/", i), strings.Repeat("v", 4000))
	}
}

// readSlowly starts a call that reads one piece, and the rest after a pause. The result is its error.
func readSlowly(ctx context.Context, h *meshtest.Host, endpoint string, opts ...service.CallOption) <-chan error {
	result := make(chan error, 1)
	go func() {
		pause := 20 * time.Second
		for _, err := range h.Mesh.Stream(ctx, endpoint, nil, opts...) {
			if err != nil {
				result <- err
				return
			}
			time.Sleep(pause)
			pause = 0
		}
		result <- nil
	}()
	return result
}

func TestListingsOfOneHostWaitForEachOther(t *testing.T) {
	simulate(t, func(s *scene) {
		const keys = 200
		m := s.open(s.host("keeper", 0))
		s.setMany(m, keys)
		m.mu.Lock()
		m.readers.keyLimit = 4 * keys
		m.mu.Unlock()
		guest := s.host("guest", 0)
		var results []<-chan error
		for range 3 {
			results = append(results, readSlowly(s.Context(), guest, m.endpoint("sync")), readSlowly(s.Context(), guest, m.endpoint("read")))
		}
		time.Sleep(2 * time.Second)
		began := time.Now()
		if n := count(s.open(s.host("newcomer", 0)), ""); n != keys || time.Since(began) > 10*time.Second {
			s.Errorf("a new member has %d keys after %v", n, time.Since(began))
		}
		m.mu.Lock()
		listed := m.readers.listed.Total()
		m.mu.Unlock()
		if listed != 3*keys {
			s.Errorf("%d keys are listed for the guest, want %d", listed, 3*keys)
		}
		for _, result := range results {
			s.must(<-result)
		}
	})
}

func TestAFollowerThatFallsBehindMustReadAgain(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("keeper", 0))
		m.mu.Lock()
		m.readers.changeLimit = 100
		m.mu.Unlock()
		ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
		defer cancel()
		result := readSlowly(ctx, s.host("guest", 0), m.endpoint("read"), service.Line(followLine, "1"))
		time.Sleep(2 * time.Second)
		s.setMany(m, 400)
		err := <-result
		if f, ok := errors.AsType[*service.Failure](err); !ok || f.Code != codeNotReady {
			s.Errorf("got %v, want code %d", err, codeNotReady)
		}
		m.mu.Lock()
		defer m.mu.Unlock()
		if n := m.readers.unread.Total(); n != 0 {
			s.Errorf("%d changes are still counted", n)
		}
	})
}

func TestAPausedReaderDoesNotDelayClose(t *testing.T) {
	for _, follow := range []string{"0", "1"} {
		simulate(t, func(s *scene) {
			m := s.open(s.host("keeper", 0))
			s.setMany(m, 400)
			result := readSlowly(s.Context(), s.host("guest", 0), m.endpoint("read"), service.Line(followLine, follow))
			time.Sleep(2 * time.Second)
			ctx, cancel := context.WithTimeout(s.Context(), time.Second)
			defer cancel()
			if err := m.Close(ctx); err != nil {
				s.Errorf("follow=%s: Close: %v", follow, err)
			}
			if err := <-result; err == nil {
				s.Errorf("follow=%s: the reader takes a part of the map for all of it", follow)
			}
		})
	}
}
