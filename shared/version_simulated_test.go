package shared

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func (s *scene) wantRemoved(m *Map, key string, v Version, want bool) {
	s.Helper()
	if got := m.IsRemoved(key, v); got != want {
		s.Errorf("IsRemoved(%q, %+v) = %t", key, v, got)
	}
}

func TestAnAbsentKeyIsNotRemoved(t *testing.T) {
	simulate(t, func(s *scene) {
		host := s.host("writer", 0)
		writer := s.open(host)
		s.set(writer, "lasting", "1")
		s.set(writer, "bound", "1", Bound())
		s.set(writer, "minute", "1", TTL(time.Minute))
		time.Sleep(time.Second)
		lasting, bound, minute := writer.Version("lasting"), writer.Version("bound"), writer.Version("minute")
		if minute.TTL != time.Minute || writer.Version("none") != (Version{}) {
			s.Errorf("the versions are %+v and %+v", minute, writer.Version("none"))
		}
		s.wantRemoved(writer, "bound", bound, false)
		host.Kill()

		m := s.open(s.host("mirror", time.Hour))
		s.open(s.host("watcher", time.Hour))
		time.Sleep(time.Second)
		s.wantRemoved(m, "bound", bound, true)
		s.wantRemoved(m, "minute", minute, false) // The clocks alone prove nothing.
		time.Sleep(time.Minute)
		s.wantRemoved(m, "lasting", Version{}, false)
		s.wantRemoved(m, "minute", minute, true)

		s.keep(s.host("new", time.Hour))
		time.Sleep(time.Second)
		s.wantRemoved(m, "lasting", lasting, false)
		s.wantRemoved(m, "lasting", Version{}, true)
		s.wantRemoved(m, "lasting", Version{Stamp: lasting.Stamp, TTL: 30 * time.Minute}, true)
		s.wantRemoved(m, "lasting", Version{Stamp: lasting.Stamp, TTL: 2 * time.Hour}, false)
	})
}

func TestTheWriterOfABoundKeyGetsTimeToConnect(t *testing.T) {
	simulate(t, func(s *scene) {
		bound := Version{Stamp: 1, Bound: true}
		m := s.open(s.host("mirror", 0))
		time.Sleep(20 * time.Second)
		s.wantRemoved(m, "k", bound, false)
		time.Sleep(10 * time.Second)
		s.wantRemoved(m, "k", bound, true)
		s.wantRemoved(m, "k", Version{Stamp: 1}, false)
	})
}

func TestATombstoneRemovesOnlyOlderVersions(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("ann", 0))
		s.set(m, "k", "1", TTL(time.Second))
		v := Version{Stamp: m.Version("k").Stamp}
		time.Sleep(2 * time.Second)
		s.wantRemoved(m, "k", v, true)
		s.wantRemoved(m, "k", Version{}, true)
		s.wantRemoved(m, "k", Version{Stamp: v.Stamp + 1}, false)
	})
}

func TestAKeyIsRemovedAfterItsTombstoneIsEvicted(t *testing.T) {
	options := Options{Limits: Limits{Deleted: 10}}
	for rules, isKeeper := range map[string]bool{"gw keep m\n": true, "gw write m/t/*\n": false} {
		simulateRules(t, rules, func(s *ruledScene) {
			gw := check.Must(s.tryOpen(s.member("gw"), options))
			m := check.Must(s.tryOpen(s.member("reader"), options))
			churn := func(first, end int) (last Version) {
				for i := first; i < end; i++ {
					key := fmt.Sprint("t/", i)
					s.set(gw, key, "1")
					last = gw.Version(key)
					s.must(gw.Delete(s.Context(), key))
				}
				time.Sleep(time.Second)
				return last
			}
			evicted := churn(0, 1)
			churn(1, 8)
			s.wantRemoved(m, "absent", Version{Stamp: 1}, false)
			recent := churn(8, 12)
			s.wantRemoved(m, "t/0", evicted, isKeeper)
			s.wantRemoved(m, "absent", recent, false)
		})
	}
}

func TestAKeyIsNotRemovedWhileAKeeperIsSendingIt(t *testing.T) {
	simulate(t, func(s *scene) {
		host := s.host("keeper", 0)
		keeper := s.keep(host)
		for i := range 100 {
			s.set(keeper, fmt.Sprint("key", i), string(picture[:4000]))
		}
		host.Stop()
		mirror := s.host("mirror", 0)
		m := s.open(mirror)
		s.lan.SetLink(host.Host, mirror.Host, megabit)
		host.Start()
		var opening sync.WaitGroup
		defer opening.Wait()
		opening.Go(func() { s.keep(host) })
		for count(m, "") < 100 {
			s.wantRemoved(m, "key99", Version{}, false)
			time.Sleep(100 * time.Millisecond)
		}
	})
}
