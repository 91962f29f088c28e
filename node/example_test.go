package node_test

import (
	"fmt"
	"log"
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// A host is an engine, with what its driver knows.
type host struct {
	id     zre.ID
	inbox  netip.AddrPort
	engine *node.Engine
	other  *host

	inputs   []node.Input            // for the next calls of Step
	links    map[node.Link]node.Link // the other host's number for each connection
	accepted node.Link               // the number of the last accepted connection
	fx       node.Effects
}

func newHost(name string, id zre.ID, inbox string) *host {
	h := &host{id: id, inbox: netip.MustParseAddrPort(inbox), links: map[node.Link]node.Link{}}
	var err error
	// A real driver also sets a random Seed.
	h.engine, err = node.New(node.Config{ID: id, Name: name, Port: h.inbox.Port()})
	if err != nil {
		log.Fatal(err)
	}
	return h
}

// perform turns the effects of the last call into inputs for both hosts.
func (h *host) perform() {
	other := h.other
	for _, dial := range h.fx.Dials {
		other.accepted += 2 // accepted links have even numbers
		h.links[dial.Link] = other.accepted
		other.links[other.accepted] = dial.Link
		other.inputs = append(other.inputs, &node.Accepted{Link: other.accepted, Peer: h.id, Remote: h.inbox})
		h.inputs = append(h.inputs, &node.Up{Link: dial.Link, Local: h.inbox, Remote: other.inbox, Peer: other.id})
	}
	for _, send := range h.fx.Sends {
		msg := *send.Msg // send.Msg is valid only until the next call
		msg.Seq = send.Seq
		size := zre.HeadSize(&msg)
		for _, frame := range msg.Content {
			size += len(frame)
		}
		other.inputs = append(other.inputs, &node.Read{Link: h.links[send.Link], Msgs: []zre.Msg{msg}})
		h.inputs = append(h.inputs, &node.Wrote{Link: send.Link, Msgs: 1, Bytes: size})
	}
	for _, event := range h.fx.Events {
		fmt.Printf("%s %s %q\n", event.Kind, event.Name, event.Frames)
	}
	for _, closed := range h.fx.Closes {
		other.inputs = append(other.inputs, &node.Lost{Link: h.links[closed.Link]})
	}
	h.fx.Reset()
}

func (h *host) do(now node.Time, command node.Command) {
	if err := h.engine.Do(now, command, &h.fx); err != nil {
		log.Fatal(err)
	}
	h.perform()
}

// run passes on inputs and ticks in virtual time, from now until end.
func run(now, end node.Time, a, b *host) {
	for now < end {
		for _, h := range []*host{a, b} {
			if h.engine.Next() <= now {
				h.inputs = append(h.inputs, &node.Tick{})
			}
			for len(h.inputs) > 0 {
				h.engine.Step(now, h.inputs[0], &h.fx)
				h.inputs = h.inputs[1:]
				h.perform()
			}
		}
		if len(a.inputs)+len(b.inputs) == 0 {
			now = max(now, min(a.engine.Next(), b.engine.Next()))
		}
	}
}

// This driver connects two engines in memory, and lets one whisper to the other.
func Example() {
	ann := newHost("ann", zre.ID{1}, "10.0.0.1:5000")
	bob := newHost("bob", zre.ID{2}, "10.0.0.2:5000")
	ann.other = bob
	bob.other = ann
	for _, h := range []*host{ann, bob} {
		h.engine.Start(0, &h.fx)
		h.perform()
	}

	const second = node.Time(time.Second)
	ann.do(0, &node.ConnectTo{Endpoint: zre.Endpoint{Host: "10.0.0.2", Port: 5000}})
	run(0, second, ann, bob)

	ann.do(second, &node.WhisperTo{Peer: bob.id, Content: [][]byte{[]byte("hello")}})
	run(second, 2*second, ann, bob)
	// Output:
	// ENTER ann []
	// ENTER bob []
	// WHISPER ann ["hello"]
}
