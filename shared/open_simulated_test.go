package shared

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// openAtOnce has new hosts open the map at one instant, and returns how many keys each had then.
func (s *scene) openAtOnce(hosts int, prepare func(h *meshtest.Host)) []int {
	var all []*meshtest.Host
	for i := range hosts {
		all = append(all, s.host(fmt.Sprint("new", i), 0))
		prepare(all[i])
	}
	time.Sleep(time.Second)
	keys := make([]int, hosts)
	var wait sync.WaitGroup
	for i, h := range all {
		wait.Go(func() { keys[i] = count(s.open(h), "") })
	}
	wait.Wait()
	return keys
}

// The newcomers are close to each other and far from the member, so they answer first. Half
// of them do not hear the member at all.
func TestNewMembersDoNotTrustEachOthersEmptyMaps(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		m := s.open(ann)
		for i := range 100 {
			s.set(m, fmt.Sprint("key", i), string(picture[:4000]))
		}
		hosts := 0
		keys := s.openAtOnce(12, func(h *meshtest.Host) {
			s.lan.SetLink(ann.Host, h.Host, megabit)
			hosts++
			if hosts%2 == 0 {
				s.lan.Cut(ann.Host, h.Host)
			}
		})
		for i, n := range keys {
			if n != 100 {
				s.Errorf("newcomer %d has %d keys of 100", i, n)
			}
		}
	})
}

func TestOnlyNewcomersOpen(t *testing.T) {
	simulate(t, func(s *scene) {
		began := time.Now()
		s.openAtOnce(12, func(*meshtest.Host) {})
		if took := time.Since(began); took > 4*time.Second {
			s.Errorf("Open takes %v", took)
		}
	})
}

func TestNewcomersWaitForOneWithAFile(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		m := s.keep(ann)
		s.set(m, "color", "blue")
		s.must(m.Close(s.Context()))
		var wait sync.WaitGroup
		defer wait.Wait()
		wait.Go(func() {
			time.Sleep(1500 * time.Millisecond)
			s.keep(ann)
		})
		for i, n := range s.openAtOnce(3, func(*meshtest.Host) {}) {
			if n != 1 {
				s.Errorf("newcomer %d has %d keys", i, n)
			}
		}
	})
}

func TestOpenHasAllBoundEntries(t *testing.T) {
	simulate(t, func(s *scene) {
		for i := range 6 {
			m := s.open(s.host(fmt.Sprint("h", i), 0))
			if n := count(m, ""); n != i {
				s.Errorf("member %d opens with %d bound entries", i, n)
			}
			s.set(m, fmt.Sprint("here/", i), "yes", Bound())
			time.Sleep(10 * time.Millisecond)
		}
	})
}

func TestOpenFailsIfTheMemberDiesDuringSync(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		m := s.open(ann)
		for i := range 1000 {
			s.set(m, fmt.Sprint("key", i), string(picture[:1000]))
		}
		bob := s.host("bob", 0)
		s.lan.SetLink(ann.Host, bob.Host, megabit)
		result := make(chan error)
		go func() {
			_, err := s.tryOpen(bob, Options{})
			result <- err
		}()
		time.Sleep(3 * time.Second)
		ann.Kill()
		if err := <-result; err == nil || !strings.Contains(err.Error(), "before it had sent all entries") {
			s.Errorf("Open returns %v", err)
		}
		s.wantLog("still synchronizing")
	})
}

func TestNewMemberDoesNotCompleteAnInterruptedSync(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		m := s.open(ann)
		for i := range 1000 {
			s.set(m, fmt.Sprint("key", i), string(picture[:1000]))
		}
		var wait sync.WaitGroup
		defer wait.Wait()
		for _, name := range []string{"bob", "cat", "dan"} {
			h := s.host(name, 0)
			s.lan.SetLink(ann.Host, h.Host, megabit)
			wait.Go(func() {
				if _, err := s.tryOpen(h, Options{}); err == nil || !strings.Contains(err.Error(), "before it had sent all entries") {
					s.Errorf("%s: Open returns %v", name, err)
				}
			})
			time.Sleep(3 * time.Second)
			if name == "bob" {
				ann.Kill()
			}
			time.Sleep(time.Minute)
		}
	})
}

// A caller that does not support STATE treats any response as the whole map.
func TestNewMemberDelaysCallersWithoutStateSupport(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		s.set(s.open(ann), "picture", string(picture))
		bob := s.host("bob", 0)
		script := s.host("script", 0)
		s.lan.SetLink(ann.Host, bob.Host, megabit)
		var wait sync.WaitGroup
		defer wait.Wait()
		wait.Go(func() { s.open(bob) })
		for endpoint, request := range map[string]string{"get": "picture", "sync": ""} {
			wait.Go(func() {
				time.Sleep(time.Second)
				answer, err := script.Mesh.Call(s.Context(), "map/m."+endpoint, []byte(request), service.To(bob.ID()))
				if err != nil || len(answer) < len(picture) {
					s.Errorf("%s: %d bytes, %v", endpoint, len(answer), err)
				}
			})
		}
	})
}

// listen starts a node that joins the group of the map, and answers nothing.
func (s *scene) listen() {
	s.lan.Host("listener", func(ctx context.Context, _ string) error {
		node, err := zyre.Start(ctx, zyre.Config{Groups: []string{"@map/m"}, Discard: true})
		if err != nil {
			return err
		}
		<-ctx.Done()
		return node.Close(context.Background())
	})
}

func TestListenerDoesNotDelayOpenOrExpiry(t *testing.T) {
	simulate(t, func(s *scene) {
		s.listen()
		m := s.open(s.host("ann", 0))
		for range 100 {
			s.set(m, "door", "open", TTL(100*time.Millisecond))
			time.Sleep(99 * time.Millisecond)
			s.want("door", "open", m)
			time.Sleep(101 * time.Millisecond)
			s.want("door", "", m)
		}
	})
}

func TestStuckCallersDoNotBlockOthers(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("ann", 0))
		for i := range 10 {
			s.set(m, fmt.Sprint("key", i), string(picture))
		}
		end := make(chan struct{})
		var wait sync.WaitGroup
		defer wait.Wait()
		defer close(end)
		for i := range 8 {
			h := s.host(fmt.Sprint("stuck", i), 0)
			wait.Go(func() {
				for range h.Mesh.Stream(s.Context(), []string{"map/m.sync", "map/m.read"}[i%2], nil) {
					<-end
					return
				}
			})
		}
		time.Sleep(2 * time.Second)
		began := time.Now()
		late := s.open(s.host("bob", 0))
		if took := time.Since(began); took > time.Second || count(late, "") != 10 {
			s.Errorf("after %v, a newcomer has %d keys", took, count(late, ""))
		}
		ctx, cancel := context.WithTimeout(s.Context(), time.Second)
		defer cancel()
		m.Close(ctx)
		if took := time.Since(began); took > 3*time.Second {
			s.Errorf("Close returns after %v", took)
		}
	})
}

func TestInvalidNamesAreRejectedImmediately(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("ann", 0)
		for _, name := range []string{"", "a b", "a.b", "a/b", "größe", strings.Repeat("x", 65)} {
			_, err := Open(s.Context(), h.Mesh, name, Options{File: fileOf(h)})
			if err == nil || !strings.Contains(err.Error(), "1 to 64") {
				s.Errorf("%q: %v", name, err)
			}
		}
		if _, err := os.Stat(fileOf(h)); !errors.Is(err, os.ErrNotExist) {
			s.Errorf("a file was made: %v", err)
		}
	})
}

func TestADeletedKeyStaysDeleted(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.open(s.host("ann", 0))
		bob := s.open(s.host("bob", 0))
		for _, key := range []string{"own", "other", "ended"} {
			s.set(bob, key, "offline")
		}
		s.set(bob, "own", "online", Bound())
		s.set(bob, "other", "online", Bound())
		s.set(bob, "ended", "online", Bound(), TTL(time.Millisecond))
		time.Sleep(time.Second)
		s.must(errors.Join(bob.Delete(s.Context(), "own"), ann.Delete(s.Context(), "other"), ann.Delete(s.Context(), "ended")))
		s.must(bob.Close(s.Context()))
		time.Sleep(time.Second)
		for key, e := range ann.All("") {
			s.Errorf("%s is back with %q", key, e.Value)
		}
	})
}
