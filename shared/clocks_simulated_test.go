package shared

import (
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAMemberAdoptsTheMajorityTime(t *testing.T) {
	for _, skew := range []time.Duration{3 * time.Hour, -30 * 365 * 24 * time.Hour} {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			members := map[string]*Map{}
			for _, name := range []string{"ann", "bob", "wrong"} {
				h := meshtest.AddHost(lan, name)
				if name == "wrong" {
					h.SetClock(time.Now().Add(skew))
				}
				members[name] = check.Must(Open(t.Context(), h.Mesh, "m", Options{}))
				defer members[name].Close(t.Context())
			}
			time.Sleep(time.Minute)
			for name, writer := range members {
				writer.Set(t.Context(), "key", []byte(name))
				time.Sleep(time.Second)
				for reader, m := range members {
					if e, _ := m.Get("key"); string(e.Value) != name || time.Since(e.Time).Abs() > 2*time.Second {
						t.Errorf("skew %v: after a write of %s, %s reads %q from %v", skew, name, reader, e.Value, e.Time)
					}
				}
			}
		})
	}
}

// in1970 is the skew of a clock that was never set. A simulation begins in the year 2000.
var in1970 = time.Unix(0, 0).Sub(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

var skews = []time.Duration{in1970, -48 * time.Hour, -5 * time.Minute, 2 * time.Hour, 5 * 365 * 24 * time.Hour}

func TestWrongMajorityClockRevertsNoWrite(t *testing.T) {
	for _, skew := range skews {
		simulate(t, func(s *scene) {
			keeper := s.host("keeper", 0)
			away := s.host("away", 0)
			m := s.keep(keeper)
			s.set(m, "valve", "open")
			s.must(s.keep(away).Close(s.Context()))
			wrong := []*Map{s.open(s.host("bob", skew)), s.open(s.host("cat", skew))}
			s.want("valve", "open", wrong...)
			s.set(wrong[0], "valve", "half")
			time.Sleep(time.Second)
			s.want("valve", "half", m, wrong[1])
			s.set(m, "valve", "closed")
			time.Sleep(time.Second)
			s.want("valve", "closed", wrong...)
			s.must(errors.Join(wrong[0].Close(s.Context()), wrong[1].Close(s.Context())))
			m = s.restart(keeper, 0)
			returned := s.keep(away)
			s.want("valve", "closed", m, returned)
			s.set(returned, "valve", "last")
			time.Sleep(time.Second)
			s.want("valve", "last", m, returned)
		})
	}
}

func TestAKeeperRestartsWithAnotherClock(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("keeper", 0)
		m := s.keep(h)
		for _, skew := range append(skews, 0) {
			s.set(m, "valve", skew.String())
			s.set(m, "gone", "soon")
			s.must(m.Delete(s.Context(), "gone"))
			m = s.restart(h, skew)
			s.want("valve", skew.String(), m)
			s.want("gone", "", m)
		}
	})
}

// wantEnd checks that the key "k" expires at the given time, give or take some seconds.
func (s *scene) wantEnd(end time.Time, maps ...*Map) {
	s.Helper()
	time.Sleep(time.Until(end) - time.Millisecond)
	s.want("k", "v", maps...)
	time.Sleep(10 * time.Second)
	s.want("k", "", maps...)
}

func TestOtherClocksChangeNoTTL(t *testing.T) {
	for _, skew := range skews {
		simulate(t, func(s *scene) {
			m := s.open(s.host("ann", 0))
			end := time.Now().Add(5 * time.Minute)
			s.set(m, "k", "v", TTL(5*time.Minute))
			time.Sleep(time.Minute)
			says := strconv.FormatInt(time.Now().Add(skew).UnixMilli(), 10)
			check.Must(s.host("reader", 0).Mesh.Call(s.Context(), "map/m.sync", nil, service.Line("clock", says)))
			bob := s.open(s.host("bob", skew))
			cat := s.open(s.host("cat", skew))
			s.wantEnd(end, m, bob, cat)
			end = time.Now().Add(time.Minute)
			s.set(bob, "k", "v", TTL(time.Minute))
			s.wantEnd(end, m, bob, cat)
		})
	}
}

func TestAJumpChangesNoTTL(t *testing.T) {
	for _, skew := range skews {
		for _, jump := range [][2]time.Duration{{0, skew}, {skew, 0}} {
			simulate(t, func(s *scene) {
				h := s.host("keeper", jump[0])
				m := s.keep(h)
				end := time.Now().Add(5 * time.Minute)
				s.set(m, "k", "v", TTL(5*time.Minute))
				h.SetClock(time.Now().Add(jump[1]))
				time.Sleep(time.Minute)
				s.want("k", "v", m)
				s.wantEnd(end, s.restart(h, jump[1]))
			})
		}
	}
}

func TestATTLSurvivesARestartWithAnotherClock(t *testing.T) {
	for _, c := range []struct {
		before, after time.Duration
		alone         bool
	}{
		{0, in1970, true},
		{in1970, 0, true},
		{0, -48 * time.Hour, true},
		{0, 2 * time.Hour, false}, // Without peers, the keeper cannot distinguish this from a two-hour power outage.
	} {
		simulate(t, func(s *scene) {
			h := s.host("keeper", c.before)
			m := s.keep(h)
			if !c.alone {
				s.open(s.host("bob", 0))
			}
			end := time.Now().Add(5 * time.Minute)
			s.set(m, "k", "older")
			s.set(m, "k", "v", TTL(5*time.Minute))
			time.Sleep(time.Second)
			s.wantEnd(end, s.restart(h, c.after))
		})
	}
}

func TestATTLPassesWhileTheKeeperIsOff(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("keeper", 0)
		m := s.keep(h)
		s.set(m, "k", "older")
		s.set(m, "k", "v", TTL(500*time.Millisecond))
		s.want("k", "", s.restart(h, 0))
		s.want("k", "", s.restart(h, in1970))
	})
}

func TestProxiedWriteRecordsItsCaller(t *testing.T) {
	simulate(t, func(s *scene) {
		m := s.open(s.host("ann", 0))
		for i, skew := range skews {
			h := s.host(fmt.Sprint("sensor", i), skew)
			check.Must(h.Mesh.Call(s.Context(), "map/m.write", []byte("ZKV1 SET k\n\nv")))
			if e, _ := m.Get("k"); e.By != h.ID() || time.Since(e.Time).Abs() > time.Second {
				s.Errorf("skew %v: written by %s at %v", skew, e.By, e.Time)
			}
		}
	})
}

func TestEntryExpiredByAWrongClockIsRestored(t *testing.T) {
	long.Only(t)
	const ahead = 48 * time.Hour
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		bob := s.host("bob", 0)
		cat := s.host("cat", 0)
		maps := []*Map{s.keep(ann), s.keep(bob), s.keep(cat)}
		s.set(maps[0], "plain", "v")
		s.set(maps[0], "key", "v", TTL(time.Hour))
		time.Sleep(2 * time.Second)
		ann.Kill()
		cat.Kill()
		s.restart(bob, ahead)
		maps = []*Map{s.restart(bob, ahead), s.restart(cat, ahead), s.open(s.host("dan", 0))}
		s.want("key", "", maps...)
		ann.Start()
		maps = append(maps, s.keep(ann))
		time.Sleep(5 * time.Second)
		s.want("key", "v", maps...)
		s.lan.Partition(bob.Host)
		s.want("key", "v", s.restart(bob, ahead))
		time.Sleep(time.Hour)
		s.want("key", "", maps[1:]...)
	})
}

func TestExpiryDuringDowntimeDoesNotRestoreAnOlderValue(t *testing.T) {
	simulate(t, func(s *scene) {
		ann := s.host("ann", 0)
		bob := s.host("bob", 0)
		m := s.keep(ann)
		s.set(s.keep(bob), "key", "old")
		time.Sleep(2 * time.Second)
		bob.Kill()
		s.set(m, "key", "new", TTL(time.Minute))
		m = s.restart(ann, time.Hour)
		bob.Start()
		s.want("key", "", s.keep(bob), m)
	})
}

func TestAWriteAtBootReplacesTheValueOfTheLastBoot(t *testing.T) {
	for name, skew := range map[string]struct{ device, keeper time.Duration }{
		"device in 1970":   {device: in1970},
		"device behind":    {device: -time.Hour},
		"both in 1970":     {device: in1970, keeper: in1970},
		"both behind":      {device: -time.Hour, keeper: -20 * time.Minute},
		"keeper in 1970":   {keeper: in1970},
		"keeper far ahead": {device: -time.Hour, keeper: 48 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(s *scene) {
				keeper := s.host("keeper", 0)
				device := s.host("device", 0)
				s.keep(keeper)
				m := s.open(device)
				s.set(m, "version", "old")
				s.set(m, "status", "old")
				time.Sleep(time.Minute)
				device.PowerOff()
				s.lan.Partition(device.Host)
				kept := s.restart(keeper, skew.keeper)
				device.SetClock(time.Now().Add(skew.device))
				device.Start()
				m = s.open(device)
				s.set(m, "version", "new")
				s.set(m, "status", "new", Bound())
				s.set(m, "setting", "default")
				time.Sleep(time.Minute)
				s.set(kept, "setting", "chosen later")
				time.Sleep(time.Minute)
				s.lan.Heal()
				time.Sleep(time.Minute)
				s.want("version", "new", m, kept)
				s.want("status", "new", m, kept)
				s.want("setting", "chosen later", m, kept)
			})
		})
	}
}

func TestAProxiedWriteAtBootReplacesAnOlderValue(t *testing.T) {
	simulate(t, func(s *scene) {
		away := s.host("away", 0)
		m := s.open(away)
		s.set(m, "k", "old")
		s.lan.Partition(away.Host)
		proxy := s.open(s.host("proxy", in1970))
		check.Must(s.host("script", 0).Mesh.Call(s.Context(), "map/m.write", []byte("ZKV1 SET k\n\nnew")))
		s.lan.Heal()
		time.Sleep(time.Minute)
		s.want("k", "new", m, proxy)
	})
}

func TestAWriteKeepsItsTimeWhenTheClockIsStepped(t *testing.T) {
	simulate(t, func(s *scene) {
		laptop := s.host("laptop", 0)
		m := s.open(laptop)
		other := s.open(s.host("other", 0))
		s.set(other, "deleted", "first")
		s.lan.Partition(laptop.Host)
		s.set(m, "replaced", "older")
		s.set(m, "deleted", "older")
		time.Sleep(time.Minute)
		s.set(other, "replaced", "newer")
		s.must(other.Delete(s.Context(), "deleted"))
		laptop.SetClock(time.Now().Add(time.Hour))
		s.lan.Heal()
		time.Sleep(time.Minute)
		s.want("replaced", "newer", m, other)
		s.want("deleted", "", m, other)
	})
}

// After a restart, nothing shows how old such a write is, so it must not replace a value that may be newer.
func TestAWriteWithAnUnsetClockIsDatedOnlyUntilARestart(t *testing.T) {
	simulate(t, func(s *scene) {
		other := s.open(s.host("other", 0))
		device := s.host("device", in1970)
		s.lan.Partition(device.Host)
		m := s.keep(device)
		s.set(other, "before", "other")
		s.set(other, "after", "other")
		time.Sleep(time.Minute)
		s.set(m, "before", "device")
		s.set(m, "uncontested", "device")
		m = s.restart(device, in1970)
		s.set(m, "after", "device")
		s.lan.Heal()
		time.Sleep(time.Minute)
		s.want("before", "other", m, other)
		s.want("after", "device", m, other)
		s.want("uncontested", "device", m, other)
	})
}

func TestDowntimeCountsOnceTheClockIsSet(t *testing.T) {
	long.Only(t)
	const downtime = 15 * time.Minute
	for _, behind := range []time.Duration{-downtime, -48 * time.Hour, in1970} {
		for _, alone := range []bool{false, true} {
			simulate(t, func(s *scene) {
				h := s.host("device", 0)
				m := s.keep(h)
				if !alone {
					s.open(s.host("server", 0))
				}
				end := time.Now().Add(time.Hour)
				s.set(m, "k", "v", TTL(time.Hour))
				s.set(m, "code", "8812", TTL(10*time.Minute))
				time.Sleep(2 * time.Second)
				h.Kill()
				time.Sleep(downtime)
				m = s.restart(h, behind)
				time.Sleep(25 * time.Second)
				h.SetClock(time.Now())
				time.Sleep(11 * time.Second)
				s.want("code", "", m)
				m = s.restart(h, 0)
				guest := s.open(s.host("guest", 0))
				s.want("code", "", m, guest)
				s.wantEnd(end, m, guest)
			})
		}
	}
}

func TestAnEntryThatAWrongJumpRemovesIsRestored(t *testing.T) {
	simulate(t, func(s *scene) {
		h := s.host("device", 0)
		server := s.open(s.host("server", 0))
		end := time.Now().Add(5 * time.Minute)
		s.set(s.keep(h), "k", "v", TTL(5*time.Minute))
		time.Sleep(2 * time.Second)
		m := s.restart(h, 0)
		h.SetClock(time.Now().Add(48 * time.Hour))
		s.wantEnd(end, m, server)
	})
}
