package zyre

import (
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Two applications that answer each message with two, from the loop that receives, block
// each other. The report and the error say why.
func TestSendDeadlockIsExplained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small})
		bob := l.start(t, Config{Name: "bob", Limits: small})
		awaitConnected(t, alice, bob)
		var first sync.Map // the first error of each node
		var loops sync.WaitGroup
		for _, n := range []*Node{alice, bob} {
			loops.Go(func() {
				for ev, err := range n.Events(t.Context()) {
					if err != nil || ev.Kind == Exit {
						return
					}
					for range 2 {
						if ev.Kind != Whisper {
							continue
						}
						if err := n.Whisper(t.Context(), ev.Peer, ev.Frames...); err != nil {
							first.LoadOrStore(n, err)
						}
					}
				}
			})
		}
		send(t, alice.Whisper(t.Context(), bob.ID(), make([]byte, 1024)))
		<-time.After(5 * time.Second)
		for _, n := range []*Node{alice, bob} {
			if found := n.Diagnose().Findings; !slices.ContainsFunc(found, func(f Finding) bool { return f.Code == "not-receiving" }) {
				t.Errorf("%s finds %+v", n.Name(), found)
			}
		}
		<-time.After(20 * time.Second) // the reserve fills, and then SlowPeer passes
		told := false
		first.Range(func(_, err any) bool {
			t.Log(err)
			told = told || strings.Contains(err.(error).Error(), "different goroutines")
			return true
		})
		if !told {
			t.Error("no error explains the standstill")
		}
		send(t, alice.Close(t.Context()))
		send(t, bob.Close(t.Context()))
		loops.Wait()
	})
}
