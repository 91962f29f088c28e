package node

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

func TestSlowPeersAreBoundedAndForgotten(t *testing.T) {
	cfg := Config{SlowPeer: 10 * time.Second, Limits: Limits{Peers: 5}}
	s := slowPeers{}
	for i := range 20 {
		s.overflowed(0, zre.ID{byte(i)}, &cfg)
	}
	if len(s) != 5 || s.timeout(0, zre.ID{1}, &cfg) != time.Second || s.timeout(0, zre.ID{19}, &cfg) != cfg.SlowPeer {
		t.Errorf("remembered are %v", s)
	}
	later := mono.Time(0).Add(slowPenaltyFactor * cfg.SlowPeer)
	if got := s.timeout(later, zre.ID{1}, &cfg); got != cfg.SlowPeer {
		t.Errorf("after %v the timeout is %s", later, got)
	}
	if s.overflowed(later, zre.ID{30}, &cfg); len(s) != 1 {
		t.Errorf("remembered are %v in the end", s)
	}
}
