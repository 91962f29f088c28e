package shared

import (
	"context"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// scene is a simulation in which hosts open the map "m".
type scene struct {
	*testing.T
	lan *zyretest.LAN

	mu   sync.Mutex
	maps []*Map
	log  strings.Builder
}

func simulate(t *testing.T, test func(s *scene)) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		s := &scene{T: t, lan: lan}
		defer func() {
			for _, m := range s.maps {
				m.abort()
			}
		}()
		test(s)
	})
}

// Write adds to the log of all maps.
func (s *scene) Write(line []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.log.Write(line)
}

func (s *scene) wantLog(text string) {
	s.Helper()
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !strings.Contains(s.log.String(), text) {
		s.Errorf("the log lacks %q:\n%s", text, &s.log)
	}
}

// host adds a host whose clock is ahead by skew.
func (s *scene) host(name string, skew time.Duration) *meshtest.Host {
	h := meshtest.AddHost(s.lan, name)
	h.SetClock(time.Now().Add(skew))
	return h
}

func (s *scene) tryOpen(h *meshtest.Host, opts Options) (*Map, error) {
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Minute)
	defer cancel()
	opts.Logger = slog.New(slog.NewTextHandler(s, nil))
	m, err := Open(ctx, h.Mesh, "m", opts)
	if err == nil {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.maps = append(s.maps, m)
	}
	return m, err
}

func (s *scene) open(h *meshtest.Host) *Map { return check.Must(s.tryOpen(h, Options{})) }

func fileOf(h *meshtest.Host) string { return filepath.Join(h.Dir, "m.map") }

// keep opens the map with a file.
func (s *scene) keep(h *meshtest.Host) *Map {
	return check.Must(s.tryOpen(h, Options{File: fileOf(h)}))
}

// restart kills a keeper, and starts it with a clock that is ahead by skew.
func (s *scene) restart(h *meshtest.Host, skew time.Duration) *Map {
	h.Kill()
	time.Sleep(time.Second)
	h.SetClock(time.Now().Add(skew))
	h.Start()
	return s.keep(h)
}

func (s *scene) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *scene) set(m *Map, key, value string, opts ...SetOption) {
	s.Helper()
	s.must(m.Set(s.Context(), key, []byte(value), opts...))
}

// want checks the value of a key in some maps. "" stands for none.
func (s *scene) want(key, value string, maps ...*Map) {
	s.Helper()
	for i, m := range maps {
		if e, _ := m.Get(key); string(e.Value) != value {
			s.Errorf("map %d: %s is %.40q, want %q", i, key, e.Value, value)
		}
	}
}

func count(m *Map, prefix string) (n int) {
	for range m.All(prefix) {
		n++
	}
	return n
}
