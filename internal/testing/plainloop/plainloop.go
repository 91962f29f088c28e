// Package plainloop runs the first programs that a Zyre user writes, as in chapter 8 of the ØMQ Guide. Each has one
// goroutine, and sends from the loop that receives its events.
package plainloop

import (
	"context"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/zyre"
)

// The names of the nodes, and the group that only the server joins.
const (
	Client = "client"
	Server = "server"
	Sink   = "sink"
	Group  = "servers"
)

// A Pattern is the work of a server, to which a client sends a burst as soon as it sees it. For each message of the
// burst, either the client or the sink receives a whisper.
type Pattern struct {
	Name     string
	Shouts   bool // the client shouts its burst
	Greets   bool // the server does not answer, but sends a burst of its own on ENTER
	Forwards bool // the server answers to the sink
}

// Patterns lists them all.
var Patterns = []Pattern{
	{Name: "echo"},
	{Name: "greeting on ENTER", Greets: true},
	{Name: "forwarding", Forwards: true},
	{Name: "answering a shout", Shouts: true},
}

// A Loop is the program of a node. The node's name decides its role.
type Loop struct {
	Pattern
	Node        *zyre.Node
	Count, Size int // the messages of a burst, and the bytes of each

	Sent, Failed, Received atomic.Int64 // whispers and shouts
	Exits, Lost            atomic.Int64 // Exit events, and the sum of their Lost

	hasSentBurst bool
	sink         zyre.ID
}

// Run handles events until ctx is done or the node is closed. The sink must enter before the client.
func (l *Loop) Run(ctx context.Context) {
	isServer := l.Node.Name() == Server
	for ev, err := range l.Node.Events(ctx) {
		if err != nil {
			return
		}
		switch ev.Kind {
		case zyre.Enter:
			if ev.Name == Sink {
				l.sink = ev.Peer
			} else if isServer && l.Greets {
				l.burst(ctx, ev.Peer)
			}
		case zyre.Join:
			if l.Node.Name() == Client && ev.Group == Group {
				l.burst(ctx, ev.Peer)
			}
		case zyre.Whisper, zyre.Shout:
			l.Received.Add(1)
			if isServer && !l.Greets {
				l.answer(ctx, &ev)
			}
		case zyre.Exit:
			l.Exits.Add(1)
			l.Lost.Add(int64(ev.Lost))
		}
	}
}

func (l *Loop) burst(ctx context.Context, to zyre.ID) {
	if l.hasSentBurst {
		return
	}
	l.hasSentBurst = true
	body := make([]byte, l.Size)
	for range l.Count {
		if !l.Shouts {
			l.count(l.Node.Whisper(ctx, to, body))
			continue
		}
		err := l.Node.Shout(ctx, Group, body)
		if _, isPresent := l.Node.Peer(to); !isPresent {
			err = zyre.ErrUnknownPeer // a shout to an empty group succeeds
		}
		l.count(err)
	}
}

func (l *Loop) answer(ctx context.Context, ev *zyre.Event) {
	to := ev.Peer
	if l.Forwards {
		to = l.sink
	}
	l.count(l.Node.Whisper(ctx, to, ev.Frames...))
}

func (l *Loop) count(err error) {
	if err != nil {
		l.Failed.Add(1)
		return
	}
	l.Sent.Add(1)
}
