package shared

import (
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/servicetest"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

func (s *scene) leaf(name string) *servicetest.Host {
	return servicetest.AddHostWith(s.lan, name, zyre.Config{Leaf: true})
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
