package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestPingsComeSoonerWhenTheMeshShrinks(t *testing.T) {
	const peers = 40 // they stretch the time until a PING to 10 s
	s := newScript()
	s.play(t, "start")
	for i := 1; i <= peers; i++ {
		s.play(t, fmt.Sprintf("10ms meet-ours %02X000000 in%d endpoint tcp://10.0.1.%d:5000 groups [] status 0 name n", i, 2*i, i))
	}
	for at := 1; at <= 7; at++ {
		out := s.do(enginetest.Read(t, fmt.Sprintf("%ds heard 01000000 port 5000 from 10.0.1.1", at)))
		if strings.Contains(out, "send out1 PING") {
			t.Fatalf("in a mesh of %d, a PING is sent within %d s", peers, at)
		}
	}
	for i := 2; i <= peers; i++ {
		s.play(t, fmt.Sprintf("7s read in%d | GOODBYE seq 2", 2*i))
	}
	if out := s.do(enginetest.Read(t, "run 8.1s")); !strings.Contains(out, "send out1 PING") {
		t.Error("the last peer gets no PING at the next tick")
	}
}

func TestTicksAreNoLongerBatchedWhenTheCrowdHasLeft(t *testing.T) {
	c := newCrowdAround(t, Config{})
	tick := func() {
		c.now = c.e.Next()
		c.step(&Tick{})
	}
	var links []Link
	for i := range 300 {
		links = append(links, c.greet(byte(1+i%100), zre.Hello{}).Link)
	}
	tick()
	for _, link := range links {
		c.step(&Read{Link: link, Msgs: []zre.Msg{{Kind: zre.KindGoodbye, Seq: 2}}})
	}
	tick()
	if err := c.e.Do(c.now, &ConnectTo{Endpoint: zre.Endpoint{Host: "10.9.9.9", Port: 9}}, &c.fx); err != nil {
		t.Fatal(err)
	}
	if wait := c.e.Next().Sub(c.now); wait != 0 {
		t.Errorf("the dial of a new static endpoint waits for %v", wait)
	}
}
