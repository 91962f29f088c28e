package node

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestEndpointsListGlobalAddressesFirstAndLoopbackLast(t *testing.T) {
	s := newScript()
	s.play(t, `start
		0s addrs 127.0.0.1/8 fe80::1/64 2001:db8::1/64 10.0.0.1/24`)
	const want = "[tcp://[2001:db8::1]:40000 tcp://10.0.0.1:40000 tcp://[fe80::1]:40000 tcp://127.0.0.1:40000]"
	if got := fmt.Sprint(s.e.Endpoints()); got != want {
		t.Errorf("the endpoints are %s, want %s", got, want)
	}
}

func TestPeerQueriesFindOnlyEnteredPeers(t *testing.T) {
	s := newScript()
	s.play(t, `config relay
		start
		10ms meet-paths A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann
		20ms meet B0000000 in4 endpoint tcp://10.0.0.3:5000 groups [] status 0 name bob
		30ms accepted in6 peer C0000000 remote 10.0.0.4:44000
		30ms read in6 | HELLO seq 1 endpoint tcp://10.0.0.4:5000 groups [] status 0 name ann`)
	if got := s.e.PeersByName("ann"); len(got) != 1 || got[0].ID != (zre.ID{0xA0}) {
		t.Errorf("PeersByName returns %v, want only A0000000", got)
	}
	for _, c := range []struct {
		name                 string
		id                   zre.ID
		isFound, isForwarded bool
	}{
		{"a go-zyre peer", zre.ID{0xA0}, true, true},
		{"a third-party peer", zre.ID{0xB0}, true, false},
		{"a peer that has not entered", zre.ID{0xC0}, false, false},
		{"an unknown peer", zre.ID{0xD0}, false, false},
	} {
		if _, got := s.e.Peer(c.id); got != c.isFound {
			t.Errorf("Peer reports %v for %s", got, c.name)
		}
		if got := s.e.Forwards(c.id); got != c.isForwarded {
			t.Errorf("Forwards reports %v for %s", got, c.name)
		}
	}
}

func TestPeerInfoCountsQueuedBytes(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann
		manual-writes
		20ms whisper A0000000 <100 bytes>`)
	want := zre.HeadSize(&zre.Msg{Kind: zre.KindWhisper}) + 100
	if info, _ := s.e.Peer(zre.ID{0xA0}); info.QueuedBytes != want {
		t.Errorf("%d bytes are queued, want %d", info.QueuedBytes, want)
	}
}

func TestPeerInfoHasTheHeadersOfTheLastHello(t *testing.T) {
	s := newScript()
	s.play(t, `start
		10ms meet-ours A0000000 in2 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,1,0,0 X-ZYRE-ACKS=1 ROOM=old
		20ms accepted in4 peer A0000000 remote 10.0.0.2:44001
		20ms read in4 | HELLO seq 1 endpoint tcp://10.0.0.2:5000 groups [] status 0 name ann X-ZYRE-SESSION=a1,3,97f82e30c03bc0b,0,0,0,0 X-ZYRE-ACKS=1 ROOM=new`)
	if info, _ := s.e.Peer(zre.ID{0xA0}); info.Headers["ROOM"] != "new" {
		t.Errorf("after a resume, the headers are %v", info.Headers)
	}
}
