package shared

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func (s *scene) leaf(name string) *meshtest.Host {
	return meshtest.AddHostWith(s.lan, name, zyre.Config{Leaf: true})
}

func TestAGatewayPassesWritesBetweenLeaves(t *testing.T) {
	simulate(t, func(s *scene) {
		s.set(s.open(s.host("gateway", 0)), "old", "1")
		ann := s.open(s.leaf("ann"))
		s.want("old", "1", ann)
		bob := s.open(s.leaf("bob"))
		frozen := s.leaf("cat")
		s.open(frozen)
		s.lan.Partition(frozen.Host)

		large := strings.Repeat("x", 100_000)
		s.set(ann, "large", large)
		s.set(ann, "brief", "1", TTL(2*time.Second))
		s.must(ann.Delete(s.Context(), "old"))
		time.Sleep(time.Second)
		s.want("large", large, bob)
		s.want("brief", "1", bob)
		s.want("old", "", bob)
		time.Sleep(1100 * time.Millisecond)
		s.want("brief", "", bob)
	})
}

func TestLeavesCatchUpWhenTheGatewayReturns(t *testing.T) {
	simulate(t, func(s *scene) {
		gateway := s.host("gateway", 0)
		s.open(gateway)
		leaves := []*Map{s.open(s.leaf("ann")), s.open(s.leaf("bob")), s.open(s.leaf("cat"))}
		gateway.Stop()
		for _, m := range leaves {
			s.set(m, m.node.Name(), "1", TTL(20*time.Second))
		}
		expired := time.After(21 * time.Second)
		time.Sleep(10 * time.Second)
		gateway.Start()
		s.open(gateway)
		time.Sleep(3 * time.Second)
		for _, m := range leaves {
			s.want(m.node.Name(), "1", leaves...)
		}
		<-expired
		for _, m := range leaves {
			s.want(m.node.Name(), "", leaves...)
		}
	})
}

func TestBoundEntriesDoNotReachOtherLeaves(t *testing.T) {
	simulate(t, func(s *scene) {
		gateway := s.open(s.host("gateway", 0))
		ann := s.open(s.leaf("ann"))
		bob := s.open(s.leaf("bob"))
		s.set(ann, "k", "shared")
		s.set(ann, "k", "ephemeral", Bound())
		s.set(ann, "only", "ephemeral", Bound())
		time.Sleep(2 * time.Minute)
		s.want("k", "ephemeral", ann, gateway)
		s.want("k", "shared", bob, s.open(s.leaf("cat")))

		to := service.To(gateway.node.ID())
		if got, err := bob.mesh.Call(s.Context(), bob.endpoint("get"), []byte("k"), to); string(got) != "shared" {
			s.Errorf("get returns %q, %v", got, err)
		}
		var heads []string
		for piece, err := range bob.mesh.Stream(s.Context(), bob.endpoint("read"), nil, to, service.Line(followLine, "1")) {
			s.must(err)
			head, _, _ := strings.Cut(string(piece), "\n")
			heads = append(heads, head)
			if head == "ZKV1 READY m" {
				s.set(ann, "later", "ephemeral", Bound())
				s.set(ann, "last", "shared")
			}
			if head == "ZKV1 SET last" || strings.HasSuffix(string(piece), "ephemeral") {
				break
			}
		}
		if got := strings.Join(heads, ", "); got != "ZKV1 SET k, ZKV1 READY m, ZKV1 SET last" {
			s.Errorf("read returns %s", got)
		}
	})
}

// site adds a gateway that dials its peers, and leaves that connect only to that gateway.
func (s *scene) site(name string, leaves int, peers ...string) (hosts []*meshtest.Host) {
	s.open(meshtest.AddHostWith(s.lan, name, zyre.Config{BeaconPort: -1, Listen: ":5000", Peers: peers}))
	for i := range leaves {
		cfg := zyre.Config{BeaconPort: -1, Leaf: true, Peers: []string{"tcp://" + name + ":5000"}}
		hosts = append(hosts, meshtest.AddHostWith(s.lan, fmt.Sprint(name, i), cfg))
	}
	return hosts
}

func (s *scene) openAll(hosts []*meshtest.Host) (maps []*Map) {
	for _, h := range hosts {
		maps = append(maps, s.open(h))
	}
	return maps
}

func TestWritesThatAreNotShoutedCrossBetweenGatewaysInAMinute(t *testing.T) {
	simulate(t, func(s *scene) {
		eastHosts := s.site("east", 6)
		writer := s.openAll(eastHosts)[0]
		west := s.openAll(s.site("west", 6, "tcp://east:5000"))
		const crossing = 62 * time.Second

		large := strings.Repeat("x", 20_000)
		s.set(writer, "mode", large)
		time.Sleep(crossing)
		s.want("mode", large, west...)

		s.lan.Partition(eastHosts[0].Host)
		time.Sleep(40 * time.Second)
		s.must(writer.Delete(s.Context(), "mode"))
		s.lan.Heal()
		for writer.Members() == 0 {
			time.Sleep(time.Second)
		}
		time.Sleep(crossing)
		s.want("mode", "", west...)
	})
}

func TestStuckGatewaysDoNotBlockTheSyncWithALeaf(t *testing.T) {
	simulate(t, func(s *scene) {
		gateway := s.open(s.host("gateway", 0))
		host := s.leaf("ann")
		ann := s.open(host)
		for i := range 3 {
			// It makes progress for longer than the retry interval, and then fails.
			stuck := func(ctx context.Context, r *service.Request) ([]byte, error) {
				for range 15 {
					if err := r.Send(ctx, []byte("ZKV1 STATE complete\n\n")); err != nil {
						return nil, err
					}
					select {
					case <-time.After(time.Second):
					case <-ctx.Done():
					}
				}
				return nil, service.Fail(500, "stuck")
			}
			check.Must(s.host(fmt.Sprint("stuck", i), 0).Mesh.Serve(gateway.endpoint("sync"), stuck))
		}
		s.lan.Partition(host.Host)
		time.Sleep(40 * time.Second)
		s.set(ann, "k", "offline")
		s.lan.Heal()
		time.Sleep(90 * time.Second)
		s.want("k", "offline", gateway)
	})
}

func TestOnlyAMapWithoutAFileWaitsForSlowBeacons(t *testing.T) {
	simulate(t, func(s *scene) {
		host := meshtest.AddHostWith(s.lan, "device", zyre.Config{Leaf: true, Interval: 30 * time.Second})
		for run, want := range []time.Duration{30250 * time.Millisecond, 2850 * time.Millisecond} {
			began := time.Now()
			m := s.keep(host)
			if took := time.Since(began); (took - want).Abs() > 300*time.Millisecond {
				s.Errorf("run %d: the map opened after %v, want %v", run, took, want)
			}
			if run == 0 {
				s.set(m, "every", "2")
			}
			s.want("every", "2", m)
			host.Stop()
			host.Start()
		}
	})
}

func TestAKeeperWithASavedFileStillWaitsForLeaves(t *testing.T) {
	simulate(t, func(s *scene) {
		keeper := s.host("keeper", 0)
		s.set(s.keep(keeper), "every", "2")
		keeper.Stop()
		s.host("gateway", 0)
		s.lan.Cut(keeper.Host, s.leaf("ann").Host)
		time.Sleep(5 * time.Second)
		keeper.Start()
		began := time.Now()
		s.keep(keeper)
		if took := time.Since(began); took < 2400*time.Millisecond {
			s.Errorf("the map opened after %v, while a leaf was expected", took)
		}
	})
}
