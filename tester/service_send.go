package tester

import (
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/service/engine"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// tell sends a message, behind those that wait for the same peer. It reports whether the
// peer is there.
func (s *serviceApp) tell(m engine.Message) bool {
	if m.Peer == s.id {
		s.soon(0, func() {
			s.receive(s.id, m.Data)
			s.settle()
		})
		return true
	}
	if s.parting {
		return false
	}
	if len(s.unsent[m.Peer]) > 0 {
		s.unsent[m.Peer] = append(s.unsent[m.Peer], m.Data)
		return true
	}
	err := s.whisperWith(m.Peer, m.Data)
	if err == node.ErrSlowPeer {
		s.unsent[m.Peer] = [][]byte{m.Data}
		s.soon(20*time.Millisecond, func() { s.tellAgain(m.Peer) })
	}
	return err != node.ErrUnknownPeer
}

// tellAgain sends what has waited for a peer whose queue was full.
func (s *serviceApp) tellAgain(peer zre.ID) {
	waiting := s.unsent[peer]
	delete(s.unsent, peer)
	for _, data := range waiting {
		s.tell(engine.Message{Peer: peer, Data: data})
	}
}

// whisperWith whispers a message of a layer, and behind it the number that the checkers
// of messages want.
func (a *app) whisperWith(to zre.ID, data []byte) error {
	m := history.Message{Life: a.life, N: a.sent + 1, Seq: a.toPeer[to] + 1, To: to}
	err := a.do(&node.WhisperTo{Peer: to, Content: [][]byte{data, m.Append(nil)}})
	if err == nil {
		a.sent, a.toPeer[to] = m.N, m.Seq
		a.record(&history.Record{Kind: history.Whispered, Node: a.id, Life: a.life, Peer: to, N: m.N, Seq: m.Seq})
	}
	return err
}

// answer sends what there is to send of an answer.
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
		s.tell(engine.Message{Peer: a.Peer(), Data: msg})
		if last {
			s.e.Sent(a)
			return
		}
	}
}
