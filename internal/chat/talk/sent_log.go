package talk

import (
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxSentLog limits the room messages that a sentLog remembers for one peer.
const maxSentLog = history.PerPerson

// A sentLog finds the room messages that a peer has missed. A peer acknowledges in order, and its exit reports only
// how many messages of any kind it has not acknowledged, so the log counts what follows each room message.
type sentLog struct {
	mu     sync.Mutex // the node's callback takes it, so it is never held while the node is called
	byPeer map[zyre.ID]*sentToPeer
}

type sentToPeer struct {
	count  int // too low if the program also shouts, which only makes more messages count as lost
	latest []sentCopy
}

// A sentMessage is shared by its copies. It is not the entry, whose text must not outlive the history.
type sentMessage struct {
	room string
	id   digest
}

type sentCopy struct {
	*sentMessage
	reach    history.Reach // what it has added to that of the entry
	position int           // sentToPeer.count after it
}

// observe counts whispers. The node does not report the receivers of a shout, so add counts those.
func (l *sentLog) observe(m zyre.Message) {
	if !m.Sent || m.Kind != zyre.Whisper {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if sent := l.byPeer[m.Peer]; sent != nil {
		sent.count++
	}
}

// add records a room message that has just been sent to a peer.
func (l *sentLog) add(to zyre.ID, m sentCopy, wasShouted bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	sent := l.byPeer[to]
	if sent == nil {
		sent = new(sentToPeer)
		l.byPeer[to] = sent
	}
	if wasShouted {
		sent.count++
	}
	m.position = sent.count
	sent.latest = append(sent.latest[max(0, len(sent.latest)+1-maxSentLog):], m)
}

// takeLost forgets a peer whose session has ended, and returns the room messages that it has not acknowledged.
func (l *sentLog) takeLost(peer zyre.ID, lost int) []sentCopy {
	l.mu.Lock()
	defer l.mu.Unlock()
	sent := l.byPeer[peer]
	delete(l.byPeer, peer)
	if sent == nil {
		return nil
	}
	return slices.DeleteFunc(sent.latest, func(m sentCopy) bool { return sent.count-m.position >= lost })
}
