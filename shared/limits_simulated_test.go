package shared

import (
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var limits = flag.Bool("limits", false, "also reach the limits that take minutes and gigabytes")

// fill writes keys until the map is full, and returns how many there are.
func (s *scene) fill(m *Map, value []byte, opts ...SetOption) int {
	for n := 0; ; n++ {
		err := m.Set(s.Context(), fmt.Sprint("key/", n), value, opts...)
		if errors.Is(err, ErrFull) {
			return n
		}
		s.must(err)
	}
}

// reachLimit fills a map, and checks that a member, a newcomer and a restarted keeper have it all.
func reachLimit(t *testing.T, want, size int, opts ...SetOption) {
	simulate(t, func(s *scene) {
		keeper := s.host("keeper", 0)
		member := s.keep(keeper)
		m := s.open(s.host("writer", 0))
		if n := s.fill(m, make([]byte, size), opts...); n != want {
			s.Errorf("the map is full with %d values of %d bytes, want %d", n, size, want)
		}
		time.Sleep(10 * time.Second)
		got := []int{count(member, "")}
		s.must(member.Close(s.Context()))
		late := s.open(s.host("newcomer", 0))
		got = append(got, count(late, ""))
		if len(opts) == 0 {
			s.must(errors.Join(m.Close(s.Context()), late.Close(s.Context())))
			got = append(got, count(s.keep(keeper), ""))
		}
		for _, n := range got {
			if n != want {
				s.Fatalf("member, newcomer and keeper have %v keys, want %d", got, want)
			}
		}
	})
}

func TestLimitOfBoundEntries(t *testing.T) { reachLimit(t, 10_000, 10, Bound()) }

func TestLimitOfBoundBytes(t *testing.T) { reachLimit(t, 15, 1<<20, Bound()) }

func TestLimitOfEntries(t *testing.T) {
	if !*limits {
		t.Skip("needs -limits")
	}
	reachLimit(t, 1_000_000, 10)
}

func TestLimitOfBytes(t *testing.T) {
	if !*limits {
		t.Skip("needs -limits")
	}
	reachLimit(t, 255, 1<<20)
}

func TestLimitsOfKeyValueAndTTL(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("keeper", 0)
		member := s.keep(h)
		m := s.open(s.host("writer", 0))
		key := strings.Repeat("k", 255)
		value := strings.Repeat("v", 1<<20)
		const ttl = 10 * 365 * 24 * time.Hour
		s.set(m, key, value, TTL(ttl))
		for i, err := range []error{
			m.Set(s.Context(), key+"k", nil),
			m.Set(s.Context(), key, []byte(value+"v")),
			m.Set(s.Context(), key, nil, TTL(ttl+time.Millisecond)),
		} {
			if err == nil {
				s.Errorf("write %d exceeds a limit, and succeeds", i)
			}
		}
		time.Sleep(time.Second)
		late := s.open(s.host("newcomer", 0))
		s.must(errors.Join(m.Close(s.Context()), late.Close(s.Context())))
		s.want(key, value, member, late, s.restart(h, 0))
	})
}

func TestLimitOfDeletedKeys(t *testing.T) {
	long.Only(t)
	const now = 1_800_000_000_000
	m := engine.NewMap([16]byte{1}, Limits{})
	var values []*engine.Entry
	for i := range 110_001 {
		key := fmt.Sprint("key/", i)
		if err := errors.Join(m.Set(now, key, nil, 0, false), m.Delete(now, key)); err != nil {
			t.Fatal(err)
		}
		values = append(values, m.Shouts()[0])
		m.Changes()
	}
	for _, e := range values[len(values)-100_000:] {
		check.Must(0, m.Receive(now, [16]byte{2}, e.Message()))
	}
	if len(m.Keys("")) != 0 || len(m.Shared()) != 100_000 {
		t.Errorf("%d keys have returned, and %d are remembered", len(m.Keys("")), len(m.Shared()))
	}
}
