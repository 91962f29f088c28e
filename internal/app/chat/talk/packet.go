package talk

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// Header is the header of a chat's node, and the first frame of what chats whisper to each other.
	// Its value is a list of words.
	Header = "X-CHAT"

	version     = "1"
	flagPersistent = "lasting" // the node has the same ID in its next run
	flagHistory = "history" // the chat keeps history, and passes it on

	clusterHeader = "X-ZYRE-CLUSTER"
	// commandHeader has the name of a command of zyre that only sends or looks, and then leaves.
	commandHeader = "X-BRIEF"

	// maxPacket bounds a packet or a line of history, in bytes. JSON takes up to six for one of text.
	maxPacket = 128 << 10
	// sendTimeout bounds the wait for the queue of a peer, for what no user waits for.
	sendTimeout = 3 * time.Second
)

// A packet is what one chat whispers to another. It has one of its fields.
type packet struct {
	Record   *record   `json:"record,omitempty"`
	Presence *presence `json:"presence,omitempty"`
	Receipt  *receipt  `json:"receipt,omitempty"`
}

// A receipt tells what has become of a whisper that a host has held.
type receipt struct {
	ID    digest `json:"id"`
	State State  `json:"state"`
}

func (p packet) frames() [][]byte { return [][]byte{[]byte(Header), encode(p)} }

// encode returns the JSON of a value of this package.
func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic("invariant: the types of the chat have a JSON form: " + err.Error())
	}
	return text
}

// isChat reports whether a node with these headers is a chat of the same cluster. The others exchange
// only plain text with this one.
func (c *Chat) isChat(headers map[string]string) bool {
	return headers[clusterHeader] == c.cluster && hasFlag(headers, version)
}

func hasFlag(headers map[string]string, word string) bool {
	return slices.Contains(strings.Fields(headers[Header]), word)
}

// send whispers to a peer. That the peer has left is no error.
func (c *Chat) send(ctx context.Context, to zyre.ID, frames [][]byte) error {
	if err := c.node.Whisper(ctx, to, frames...); !errors.Is(err, zyre.ErrUnknownPeer) {
		return err
	}
	return nil
}

// eventLoop handles the events of the node, until the chat closes.
func (c *Chat) eventLoop() {
	for c.events.awaitCapacity(c.ctx) {
		ev, err := c.node.Recv(c.ctx)
		if err != nil {
			return
		}
		c.handle(&ev)
	}
}

func (c *Chat) handle(ev *zyre.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[ev.Peer]
	switch {
	case ev.Kind == zyre.Enter:
		p = c.entered(ev)
	case p == nil:
		c.emitToHost(Event{Kind: OfNode, Node: ev})
		return
	case ev.Kind == zyre.Shout && p.isChat && len(ev.Frames) == 1 && hasRecord(ev.Frames[0]):
		return
	case ev.Kind == zyre.Whisper && p.isChat && len(ev.Frames) == 2 && string(ev.Frames[0]) == Header:
		c.receivePacket(p, ev.Frames[1])
		return
	}
	c.emitToHost(Event{Kind: OfNode, Node: ev, Who: c.forDisplay(p.who())})
	switch ev.Kind {
	case zyre.Whisper, zyre.Shout:
		c.receivePlain(p, ev)
		return
	case zyre.Join:
		p.rooms[ev.Group] = true
		p.hasPresence = p.hasPresence && !slices.Contains(c.joined, ev.Group)
		c.presenceDue.raise()
		c.queueSync(p, ev.Group)
	case zyre.Leave:
		delete(p.rooms, ev.Group)
	case zyre.Exit:
		c.exited(p, ev.Reason)
	}
	c.emit(Event{Kind: PeopleChanged})
}

// receivePacket ignores what it cannot read, which a later version may send. The caller must hold mu.
func (c *Chat) receivePacket(p *peer, text []byte) {
	var in packet
	if len(text) > maxPacket || json.Unmarshal(text, &in) != nil {
		return
	}
	switch {
	case in.Record != nil:
		c.receiveRecord(p, *in.Record)
	case in.Presence != nil:
		c.receivePresence(p, in.Presence)
	case in.Receipt != nil:
		c.receiveReceipt(p, in.Receipt)
	}
}
