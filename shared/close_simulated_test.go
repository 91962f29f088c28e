package shared

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestSecondCloseDoesNotAffectAReopenedMap(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.open(s.host("ann", 0))
		bob := s.host("bob", 0)
		old := s.keep(bob)
		s.must(old.Close(s.Context()))
		m := s.keep(bob)
		s.must(old.Close(s.Context()))
		s.set(ann, "color", "blue")
		time.Sleep(time.Second)
		s.want("color", "blue", m)
		s.want("color", "", old)
	})
}

func TestMethodsAroundClose(t *testing.T) {
	ends := map[string]func(m *Map){
		"Close":               func(m *Map) { m.Close(context.Background()) },
		"Close without time":  func(m *Map) { m.abort() },
		"the end of the node": func(m *Map) { m.node.Close(context.Background()) },
	}
	for name, end := range ends {
		simulate(t, func(s *scene) {
			s.open(s.host("ann", 0))
			bob := s.host("bob", 0)
			m := s.keep(bob)
			methods := []func() error{
				func() error { return m.Set(s.Context(), "key", picture) },
				func() error { return m.Delete(s.Context(), "key") },
				func() (last error) {
					for _, err := range m.Watch(s.Context(), "") {
						last = err
						m.Get("key")
						m.Members()
						count(m, "")
					}
					return last
				},
			}
			var wait sync.WaitGroup
			for _, method := range methods {
				wait.Go(func() {
					err := method()
					for ; err == nil; err = method() {
						time.Sleep(10 * time.Millisecond)
					}
					if !errors.Is(err, zyre.ErrClosed) {
						s.Errorf("during %s: got %v, want ErrClosed", name, err)
					}
				})
			}
			time.Sleep(100 * time.Millisecond)
			wait.Go(func() { end(m) })
			wait.Go(func() { end(m) })
			wait.Wait()
			s.must(m.Close(s.Context()))
			for _, method := range methods {
				if err := method(); !errors.Is(err, zyre.ErrClosed) {
					s.Errorf("after %s: got %v, want ErrClosed", name, err)
				}
			}
			f, _, err := openFile(fileOf(bob), "m")
			s.must(err)
			f.close()
		})
	}
}

func TestCloseWithCanceledContextFreesTheName(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		bob := s.host("bob", 0)
		m := s.keep(ann)
		s.set(m, "picture", string(picture))
		s.lan.SetLink(ann.Host, bob.Host, modem)
		var wait sync.WaitGroup
		defer wait.Wait()
		wait.Go(func() { bob.Mesh.Call(s.Context(), "map/m.sync", nil) })
		time.Sleep(3 * time.Second)
		s.must(m.abort())
		s.want("picture", string(picture), s.keep(ann))
		bob.Stop()
	})
}

func TestCloseFromAWatch(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("ann", 0))
		var last error
		for _, err := range m.Watch(s.Context(), "") {
			last = err
			s.must(m.Close(s.Context()))
		}
		if !errors.Is(last, zyre.ErrClosed) {
			s.Errorf("Watch ends with %v", last)
		}
	})
}

func TestWatchEndsOnABusyMap(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("ann", 0))
		ctx, cancel := context.WithTimeout(s.Context(), time.Second)
		defer cancel()
		rounds := 0
		for _, err := range m.Watch(ctx, "") {
			rounds++
			if rounds > 6 || rounds == 6 && !errors.Is(err, context.DeadlineExceeded) {
				s.Fatalf("round %d has the error %v", rounds, err)
			}
			s.set(m, "key", "value")
			time.Sleep(210 * time.Millisecond)
		}
		if rounds != 6 {
			s.Errorf("the watch has ended after %d rounds, want 6", rounds)
		}
	})
}

func TestStuckWatchDoesNotRetainDeletedKeys(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("ann", 0))
		w := newWatcher(selection{prefix: ""}, nil)
		m.scan(func() { m.startWatcher(w) })
		for _, key := range []string{"a", "b", "c"} {
			s.set(m, key, "value")
			s.must(m.Delete(s.Context(), key))
		}
		if len(w.pending) != 0 {
			s.Errorf("%d changes wait", len(w.pending))
		}
	})
}

// overflow cuts a member off, and writes more entries than the writer can queue for it.
func (s *scene) overflow(entries int) (writer, reader *Map) {
	h := s.host("reader", 0)
	reader = s.open(h)
	writer = s.open(meshtest.AddHostWith(s.lan, "writer", zyre.Config{Limits: zyre.Limits{QueueMsgs: 100}}))
	time.Sleep(time.Second)
	s.lan.Partition(h.Host)
	for i := range entries {
		s.set(writer, fmt.Sprint("k", i), strings.Repeat("v", 4000))
	}
	return writer, reader
}

func TestCloseDeliversWritesThatMissedAFullQueue(t *testing.T) {
	simulate(t, func(s *scene) {
		const entries = 1000
		writer, reader := s.overflow(entries)
		s.lan.Heal()
		time.Sleep(5 * time.Second)
		s.must(writer.node.Shutdown(s.Context()))
		if n := count(reader, ""); n != entries {
			s.Errorf("Set and Shutdown returned nil, but %d of %d entries arrived", n, entries)
		}
	})
}

func TestCloseReportsWritesThatItCannotRepeat(t *testing.T) {
	simulate(t, func(s *scene) {
		writer, _ := s.overflow(1000)
		ctx, cancel := context.WithTimeout(s.Context(), time.Second)
		defer cancel()
		if err := writer.Close(ctx); !errors.Is(err, zyre.ErrUnconfirmed) {
			s.Errorf("got %v, want ErrUnconfirmed", err)
		}
	})
}

func TestAClosingKeeperSavesTheWritesInFlight(t *testing.T) {
	simulate(t, func(s *scene) {
		writer := s.host("ann", 0)
		keeper := s.host("bob", 0)
		ann := s.open(writer)
		bob := s.keep(keeper)
		time.Sleep(5 * time.Second)
		s.lan.SetLink(writer.Host, keeper.Host, zyretest.Link{Delay: 300 * time.Millisecond})
		s.set(ann, "color", "blue")
		s.must(bob.Close(s.Context()))
		s.must(ann.Close(s.Context()))
		s.must(ann.node.Close(s.Context())) // The keeper's node has acknowledged the write.
		s.want("color", "blue", s.keep(keeper))
	})
}
