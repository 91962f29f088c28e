package service

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service/internal/pacer"
	"github.com/zyremesh/go-zyre/zyre"
)

// standIns maps each *zyre.Node that has a stand-in to the function that stops it.
var standIns sync.Map

// startStandIn answers probes on behalf of a closed Mesh, until its node stops or gets a new Mesh. An instance that
// closes probes its recent callers, and would otherwise wait for this one for maxLinger.
func startStandIn(node *zyre.Node) {
	answering := new(sync.Map) // the IDs of the peers whose answers are being sent
	stopHandling, err := node.Handle(pacer.ProbeStart, func(ev *zyre.Event) { answerProbe(node, answering, ev) })
	if err != nil {
		return // The application has taken over these messages.
	}
	stopObserving := node.Observe(zyre.Observer{Event: func(ev *zyre.Event) {
		if ev.Kind == zyre.Stop {
			endStandIn(node)
		}
	}})
	standIns.Store(node, func() {
		stopHandling()
		stopObserving()
	})
	if checkNode(node) != nil { // The observer has missed its Stop.
		endStandIn(node)
	}
}

// endStandIn ends the stand-in of a node, if there is one.
func endStandIn(node *zyre.Node) {
	if stop, ok := standIns.LoadAndDelete(node); ok {
		stop.(func())()
	}
}

// answerProbe runs under the node's lock, so it must not call the node.
func answerProbe(node *zyre.Node, answering *sync.Map, ev *zyre.Event) {
	if ev.Kind != zyre.Whisper {
		return
	}
	peer := ev.Peer
	if _, isAnswering := answering.LoadOrStore(peer, true); isAnswering {
		return
	}
	go func() {
		defer answering.Delete(peer)
		ctx, cancel := context.WithTimeout(context.Background(), maxLinger)
		defer cancel()
		_ = node.Whisper(naming.WithUpkeep(ctx, true), peer, pacer.ProbeAnswer()) // Without it, the peer only waits longer.
	}()
}
