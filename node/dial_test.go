package node

import (
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

func TestABurstOfHintsStartsAtMost64Dials(t *testing.T) {
	c := newCrowdAround(t, Config{})
	dials := 0
	for i := range 100 {
		at := zre.Endpoint{Host: fmt.Sprint("10.0.1.", i+1), Port: 5000}
		c.step(&Found{ID: zre.ID{1, byte(i)}, Source: "gossip", Endpoints: []zre.Endpoint{at}})
		dials += len(c.fx.Dials)
	}
	c.now = c.now.Add(100 * time.Millisecond)
	c.step(&Tick{})
	if dials += len(c.fx.Dials); dials != 64 {
		t.Errorf("100 hints have started %d dials, want 64", dials)
	}
}
