package lookup

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestLongestTripIgnoresLoopback(t *testing.T) {
	r := zyre.Report{Peers: []zyre.PeerReport{
		{Endpoint: "tcp://10.0.0.1:1", RTT: 7}, {Endpoint: "tcp://127.0.0.1:1", RTT: 9}, {Endpoint: "tcp://10.0.0.2:1", RTT: 5},
	}}
	if got := LongestRTT(&r); got != 7 {
		t.Errorf("got %v", got)
	}
}
