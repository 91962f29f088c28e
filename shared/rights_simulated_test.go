package shared

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

const (
	sensorRules = "sensor write m/{name}/*\n"
	usualRules  = sensorRules + "gw keep m\n"
)

// ruledScene is a scene with the members gw, s1, s2 and reader.
type ruledScene struct {
	*scene
	roster *meshtest.Roster
}

func simulateRules(t *testing.T, rules string, test func(s *ruledScene)) {
	simulate(t, func(s *scene) {
		test(&ruledScene{s, meshtest.NewRoster(s.T, rules, "gw", "s1 sensor", "s2 sensor", "reader")})
	})
}

// member adds the host of a member. Its node logs to the scene.
func (s *ruledScene) member(name string) *meshtest.Host {
	cfg := s.roster.Config(name)
	cfg.Logger = slog.New(slog.NewTextHandler(s.scene, nil))
	return meshtest.AddHostWith(s.lan, name, cfg)
}

func (s *ruledScene) unchecked(name string) *meshtest.Host {
	return meshtest.AddHostWith(s.lan, name, s.roster.Unchecked(name))
}

func (s *ruledScene) setRules(rules string) {
	s.roster.SetRules(rules)
	time.Sleep(3 * time.Second)
}

func (s *ruledScene) wantNoRefusal() {
	s.Helper()
	synctest.Wait()
	s.mu.Lock()
	defer s.mu.Unlock()
	if strings.Contains(s.log.String(), "refused") {
		s.Errorf("the log has a refusal:\n%s", &s.log)
	}
}

// traffic returns the bytes of whispers and shouts that a host sends and receives within d.
func traffic(h *meshtest.Host, d time.Duration) int64 {
	var bytes atomic.Int64
	defer h.Mesh.Node().Observe(zyre.Observer{Message: func(m zyre.Message) { bytes.Add(int64(m.Bytes)) }})()
	time.Sleep(d)
	return bytes.Load()
}

func TestHoldersCountsOnlyReplicasThatMayPassTheKeyOn(t *testing.T) {
	simulateRules(t, usualRules, func(s *ruledScene) {
		s.open(s.member("s2"))
		gw := s.member("gw")
		s.must(gw.Mesh.Node().Join("@map/m")) // It only listens.
		s1 := s.open(s.member("s1"))
		holders := hooks.Of(s1).Holders
		if members, n := s1.Members(), holders("s1/temp"); members != 1 || n != 0 {
			s.Errorf("with another sensor and a listener: %d members and %d holders, want 1 and 0", members, n)
		}
		s.keep(gw)
		if members, n := s1.Members(), holders("s1/temp"); members != 2 || n != 1 {
			s.Errorf("with a keeper: %d members and %d holders, want 2 and 1", members, n)
		}
	})
}

func TestAMemberWritesOnlyItsOwnKeys(t *testing.T) {
	simulateRules(t, usualRules, func(s *ruledScene) {
		gw := s.keep(s.member("gw"))
		s1 := s.open(s.member("s1"))
		s2 := s.open(s.member("s2"))
		large := strings.Repeat("x", 20_000)
		s.set(s1, "s1/temp", "21")
		s.set(s1, "s1/photo", large)
		s.set(s2, "s2/here", "yes", Bound())
		s.set(gw, "s2/temp", "22")
		time.Sleep(time.Second)
		denied := []error{
			s1.Set(s.Context(), "s2/temp", nil),
			s1.Set(s.Context(), "s2/temp", nil, Bound()),
			s1.Delete(s.Context(), "s2/temp"),
			Of[int](s1).Set(s.Context(), "s2/temp", 1),
		}
		for i, err := range denied {
			if !errors.Is(err, roster.ErrDenied) || !strings.Contains(err.Error(), `s1 may not write "m/s2/temp"`) {
				s.Errorf("write %d: %v", i, err)
			}
		}
		all := []*Map{gw, s1, s2, s.open(s.member("reader"))}
		s.want("s1/temp", "21", all...)
		s.want("s1/photo", large, all...)
		s.want("s2/temp", "22", all...)
		s.want("s2/here", "yes", all...)
		time.Sleep(2 * time.Minute)
		s.wantNoRefusal()
	})
}

func TestAnUncheckedWriterChangesNoOtherKey(t *testing.T) {
	simulateRules(t, usualRules, func(s *ruledScene) {
		gwHost := s.member("gw")
		gw := s.keep(gwHost)
		keys := []string{"set", "deleted", "bound", "ended", "large", "handed"}
		for _, key := range keys {
			s.set(gw, key, "true")
		}
		h := s.unchecked("s1")
		s1 := s.open(h)
		s.set(s1, "s1/temp", "21")
		s.set(s1, "set", "false")
		s.must(s1.Delete(s.Context(), "deleted"))
		s.set(s1, "bound", "false", Bound())
		s.set(s1, "ended", "false", TTL(time.Millisecond))
		s.set(s1, "large", strings.Repeat("x", 20_000))
		for _, request := range []string{"ZKV1 SET handed\n\nfalse", "ZKV1 DEL handed\n\n"} {
			_, err := h.Mesh.Call(s.Context(), "map/m.write", []byte(request), service.To(gwHost.ID()))
			failure, ok := errors.AsType[*service.Failure](err)
			if !ok || failure.Code != 403 || !strings.Contains(failure.Text, `s1 may not write "m/handed"`) {
				s.Errorf("%q: %v", request, err)
			}
		}
		newcomer := s.open(s.member("reader"))
		time.Sleep(2 * time.Minute)
		for _, key := range keys {
			s.want(key, "true", gw, newcomer)
		}
		s.want("s1/temp", "21", gw, newcomer)
		s.wantLog("member=s1 verb=write object=m/set")
	})
}

func TestMembersThatDifferPermanentlyStayQuiet(t *testing.T) {
	long.Only(t)
	// Each minute has one call in each direction, with 2 KiB of digests in it and in its answer.
	const minutes, restBytes = 3, 10_000
	fill := func(s *ruledScene, m *Map, prefix string) {
		for i := range 300 {
			s.set(m, fmt.Sprint(prefix, i), strings.Repeat("x", 500))
		}
	}
	wantQuiet := func(s *ruledScene, h *meshtest.Host) {
		time.Sleep(90 * time.Second)
		bytes := traffic(h, minutes*time.Minute) / minutes
		s.Logf("%d bytes a minute", bytes)
		if bytes > restBytes {
			s.Errorf("want %d at most", restBytes)
		}
	}
	t.Run("unchecked", func(t *testing.T) {
		simulateRules(t, usualRules, func(s *ruledScene) {
			h := s.member("gw")
			fill(s, s.open(h), "gw/")
			fill(s, s.open(s.unchecked("s1")), "s2/")
			wantQuiet(s, h)
		})
	})
	t.Run("bound", func(t *testing.T) {
		simulateRules(t, usualRules, func(s *ruledScene) {
			h := s.member("gw")
			s.open(h)
			s.set(s.open(s.unchecked("s1")), "s2/photo", strings.Repeat("x", 15_000), Bound())
			wantQuiet(s, h)
		})
	})
	t.Run("honest", func(t *testing.T) {
		simulateRules(t, usualRules, func(s *ruledScene) {
			s1 := s.open(s.member("s1"))
			s2 := s.open(s.member("s2"))
			fill(s, s1, "s1/")
			fill(s, s2, "s2/")
			s.must(s2.Close(s.Context()))
			h := s.member("gw")
			gw := s.open(h)
			fill(s, gw, "gw/")
			wantQuiet(s, h)
			if count(gw, "s1/") != 300 || count(gw, "s2/") != 0 || count(s1, "") != 900 {
				s.Errorf("gw has %d keys, and s1 has %d", count(gw, ""), count(s1, ""))
			}
			s.wantNoRefusal()
		})
	})
}

func TestOnlyAKeeperOrAllWritersCompleteAMap(t *testing.T) {
	simulateRules(t, usualRules, func(s *ruledScene) {
		s.set(s.open(s.member("s1")), "s1/temp", "21")
		slow := s.member("s2")
		s.set(s.open(slow), "s2/photo", strings.Repeat("x", 100_000))
		h := s.member("reader")
		s.lan.SetLink(slow.Host, h.Host, zyretest.Link{Rate: 5000})
		reader := s.open(h)
		if count(reader, "") != 2 {
			s.Errorf("the map has opened with %d keys", count(reader, ""))
		}
		s.wantNoRefusal()
	})
}

func TestChangedRulesApplyToRunningMembers(t *testing.T) {
	simulateRules(t, sensorRules, func(s *ruledScene) {
		gw := s.keep(s.member("gw"))
		s.wantLog("lacks the keep permission")
		s1 := s.open(s.member("s1"))
		s.set(s1, "s1/temp", "21")
		s.must(s1.Close(s.Context()))
		s2 := s.open(s.unchecked("s2"))
		s.set(s2, "color", "blue")
		reader := s.open(s.member("reader"))
		s.want("s1/temp", "", reader)
		s.want("color", "", gw, reader)

		s.setRules(sensorRules + "s2 write m/color\n")
		s.want("color", "blue", gw, reader)
		s.want("s1/temp", "", reader)
		s.setRules(usualRules)
		s.want("s1/temp", "21", reader)

		s.set(s2, "color", "red")
		s.setRules(sensorRules)
		if err := gw.Set(s.Context(), "color", nil); !errors.Is(err, roster.ErrDenied) {
			s.Errorf("after the right has ended: %v", err)
		}
		s.want("color", "blue", gw, reader)
	})
}

func TestTheClocksOfWritersDoNotCount(t *testing.T) {
	simulateRules(t, usualRules, func(s *ruledScene) {
		gw := s.open(s.member("gw"))
		for _, name := range []string{"s1", "s2"} {
			h := s.member(name)
			h.SetClock(time.Now().Add(48 * time.Hour))
			s.set(s.open(h), name+"/temp", "21")
		}
		s.set(gw, "color", "blue")
		time.Sleep(time.Second)
		for key, e := range gw.All("") {
			if time.Since(e.Time).Abs() > time.Minute {
				s.Errorf("%s was written at %v", key, e.Time)
			}
		}
		if count(gw, "") != 3 {
			s.Errorf("the map has %d keys", count(gw, ""))
		}
	})
}
