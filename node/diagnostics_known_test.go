package node

import (
	"io"
	"net/netip"
	"testing"
)

func TestKnownReportsRelaysSourcesAndErrors(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet-paths E0000000 in2 endpoint tcp://10.0.0.9:5000 groups [] status 0 name relay X-ZYRE-SESSION=e1,1,0,0 X-ZYRE-ACKS=1
		20ms read in2 | LEADER seq 2 group X-ZYRE-PATHS node peer A0000000000000000000000000000000 - tcp://10.0.0.2:5000`)
	s.e.Step(s.now, &Lost{Link: 3, Why: "EOF", Err: io.EOF}, &s.fx)
	known := s.e.Known()
	if len(known) != 2 {
		t.Fatalf("%d peers are known, want 2", len(known))
	}
	introduced := known[0]
	relay := known[1]
	if introduced.IsRelay {
		t.Error("the introduced peer counts as a relay")
	}
	if introduced.Attempt.Err != io.EOF {
		t.Errorf("the failed dial has the error %v, want EOF", introduced.Attempt.Err)
	}
	if !relay.IsRelay {
		t.Error("the peer that has introduced another does not count as a relay")
	}
	if want := netip.MustParseAddr("10.0.0.9"); relay.From != want {
		t.Errorf("the relay connects from %s, want %s", relay.From, want)
	}
}

func TestStaticsReportOurOwnEndpointAndHostNames(t *testing.T) {
	s := newScript()
	s.play(t, `config static tcp://10.0.0.1:40000
		config static tcp://hub.example:5000
		start
		10ms up out1 local 10.0.0.1:33000 remote 10.0.0.1:40000 peer FF000000
		20ms resolved hub.example 10.0.0.2 10.0.0.3
		30ms up out3 local 10.0.0.1:33000 remote 10.0.0.2:5000 peer A0000000`)
	resolved := 0
	for _, k := range s.e.Statics() {
		if k.Own != (k.Endpoint == "tcp://10.0.0.1:40000") {
			t.Errorf("Own is %v for %s", k.Own, k.Endpoint)
		}
		if k.OfName == "hub.example" {
			resolved++
		}
	}
	if resolved != 2 {
		t.Errorf("%d endpoints belong to the host name, want 2: %+v", resolved, s.e.Statics())
	}
}
