package service_test

import (
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// A program attaches while its node connects to peers. The node then calls the Mesh, and the two
// must not wait for each other.
func TestAttachWhilePeersJoin(t *testing.T) {
	nodes := zyretest.Mesh(t, 4)
	// A slow observer makes Attach and the readers of peers take turns at the node's lock.
	const groups = 50
	var joins atomic.Int32
	defer nodes[0].Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind == zyre.Join {
			<-time.After(2 * time.Millisecond)
			joins.Add(1)
		}
	}})()
	var peers sync.WaitGroup
	defer peers.Wait()
	for _, peer := range nodes[1:] {
		peers.Go(func() {
			for i := range groups {
				if err := peer.Join("@echo" + strconv.Itoa(i)); err != nil {
					t.Error(err)
				}
				<-time.After(6 * time.Millisecond)
			}
		})
	}
	for joins.Load() < 3*groups && !t.Failed() {
		m, err := service.Attach(nodes[0], service.Options{})
		if err == nil {
			err = m.Close(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}
