package tester

import (
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// sendOrQueue sends a message, after any that are queued for the same peer. It reports whether the peer is connected.
func (s *serviceApp) sendOrQueue(m engine.Message) bool {
	if m.Peer == s.id {
		s.soon(0, func() {
			s.receive(s.id, m.Data)
			s.settle()
		})
		return true
	}
	if s.isLeaving {
		return false
	}
	if len(s.unsent[m.Peer]) > 0 {
		s.unsent[m.Peer] = append(s.unsent[m.Peer], m.Data)
		return true
	}
	err := s.whisperWith(m.Peer, m.Data)
	if err == node.ErrSlowPeer {
		s.unsent[m.Peer] = [][]byte{m.Data}
		s.soon(20*time.Millisecond, func() { s.flushQueued(m.Peer) })
	}
	return err != node.ErrUnknownPeer
}

// flushQueued sends the messages that were held back because a peer's queue was full.
func (s *serviceApp) flushQueued(peer zre.ID) {
	waiting := s.unsent[peer]
	delete(s.unsent, peer)
	for _, data := range waiting {
		s.sendOrQueue(engine.Message{Peer: peer, Data: data})
	}
}

// whisperWith whispers a layer's message, followed by the sequence number that the message checkers need.
func (a *app) whisperWith(to zre.ID, data []byte) error {
	m := history.Message{Life: a.life, N: a.sent + 1, Seq: a.toPeer[to] + 1, To: to}
	err := a.do(&node.WhisperTo{Peer: to, Content: [][]byte{data, m.Append(nil)}})
	if err == nil {
		a.sent, a.toPeer[to] = m.N, m.Seq
		a.record(&history.Record{Kind: history.Whispered, Node: a.id, Life: a.life, Peer: to, N: m.N, Seq: m.Seq})
	}
	return err
}

// answer sends the pending parts of a response.
func (s *serviceApp) answer(a *engine.Answer) {
	for {
		msg, last, over := a.Next()
		if msg == nil || over {
			return
		}
		m, _ := wire.Parse(engine.Magic, msg)
		if s.over[a.Peer().String()+m.Word(0)] {
			s.fail("service-stop", s.host, "%s is sent for a call that has ended", m.Verb)
		}
		s.sendOrQueue(engine.Message{Peer: a.Peer(), Data: msg})
		if last {
			s.e.Sent(a)
			return
		}
	}
}
