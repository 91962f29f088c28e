package zyre_test

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestStayOnHostEndsAndPreventsSessionsOnEveryPath(t *testing.T) {
	for path, start := range map[string]func(lan *zyretest.LAN) (ann, bob *station){
		"direct": func(lan *zyretest.LAN) (ann, bob *station) {
			return addStation(lan, "ann", zyre.Config{}), addStation(lan, "bob", zyre.Config{})
		},
		"relay": func(lan *zyretest.LAN) (ann, bob *station) {
			ann, bob, _ = isolatedPair(lan, zyre.Config{})
			return ann, bob
		},
	} {
		t.Run(path, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				ann, bob := start(lan)
				time.Sleep(2 * time.Second)
				wantPath(t, ann, bob, path)
				_, atAnn := openStream(t, bob, ann)

				ann.StayOnHost()
				atAnn.SetReadDeadline(time.Now().Add(time.Second))
				if _, err := atAnn.Read(make([]byte, 1)); err == nil || isTimeout(err) {
					t.Errorf("reading from bob's stream: %v, want it closed", err)
				}
				addStation(lan, "eve", zyre.Config{})
				time.Sleep(time.Minute)
				if peers := ann.Peers(); len(peers) > 0 {
					t.Errorf("ann still has the peers %v", peers)
				}
				if _, has := bob.Peer(ann.ID()); has {
					t.Error("bob still has ann as a peer")
				}
			})
		})
	}
}
