package service

import (
	"context"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service/internal/pacer"
	"github.com/zyremesh/go-zyre/zyre"
)

// standIns maps each *zyre.Node that has a standIn to it.
var standIns sync.Map

// A standIn answers probes on behalf of a closed Mesh whose node is still running. An instance that closes
// probes its recent callers, and would otherwise wait for this one for maxLinger.
type standIn struct {
	node      *zyre.Node
	answering sync.Map // the IDs of the peers whose answers are being sent
	stop      func()
}

// startStandIn answers a node's probes until its calls are no longer recent, it stops, or it gets a new Mesh.
func startStandIn(node *zyre.Node) {
	s := &standIn{node: node}
	stopHandling, err := node.Handle(pacer.ProbeStart, s.answer)
	if err != nil {
		return // The application has taken over these messages.
	}
	stopObserving := node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind == zyre.Stop {
			endStandIn(node)
		}
	}})
	expiry := time.AfterFunc(pacer.RecentTime, func() {
		// In this order, so that a new Mesh that finds no standIn can handle the probes.
		stopHandling()
		stopObserving()
		standIns.CompareAndDelete(node, s)
	})
	s.stop = func() {
		expiry.Stop()
		stopHandling()
		stopObserving()
	}
	standIns.Store(node, s)
	if checkNode(node) != nil { // The observer has missed its Stop.
		endStandIn(node)
	}
}

// endStandIn ends the standIn of a node, if there is one.
func endStandIn(node *zyre.Node) {
	if s, ok := standIns.LoadAndDelete(node); ok {
		s.(*standIn).stop()
	}
}

// answer runs under the node's lock, so it must not call the node.
func (s *standIn) answer(ev *zyre.Event) {
	if ev.Kind != zyre.Whisper {
		return
	}
	peer := ev.Peer
	if _, isAnswering := s.answering.LoadOrStore(peer, true); isAnswering {
		return
	}
	go func() {
		defer s.answering.Delete(peer)
		ctx, cancel := context.WithTimeout(context.Background(), maxLinger)
		defer cancel()
		_ = s.node.Whisper(naming.WithUpkeep(ctx, true), peer, pacer.ProbeAnswer()) // Without it, the peer only waits longer.
	}()
}
