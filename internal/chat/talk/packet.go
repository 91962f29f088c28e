package talk

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// Header is the ZRE header that marks a node as a chat; its value is a list of flags. It is also the first
	// frame of every packet.
	Header = "X-CHAT"

	version        = "1"
	flagPersistent = "lasting" // the node keeps its ID across restarts
	flagHistory    = "history" // the chat stores and relays history
	flagDelete     = "delete"  // the chat accepts deletions; 0.11.0 fetches no history from a chat without it
	flagClones     = "clones"  // the chat exchanges the claims that detect clones
	flagEarlier    = "earlier" // the chat answers requests for earlier attachments

	clusterHeader = "X-ZYRE-CLUSTER"
	// commandHeader names a short-lived zyre command, such as ping, that is not a person.
	commandHeader = "X-BRIEF"

	// maxPacket limits a packet or a line of history, in bytes. JSON escapes can make a text six times as
	// long.
	maxPacket = 128 << 10
	// sendTimeout limits how long background sends wait for space in a peer's queue.
	sendTimeout = 3 * time.Second
)

// A packet is a ZRE whisper between two chats. Exactly one field is set.
type packet struct {
	Record   *record   `json:"record,omitempty"`
	Presence *presence `json:"presence,omitempty"`
	Receipt  *receipt  `json:"receipt,omitempty"`
	Run      *runClaim `json:"run,omitempty"`
}

// A receipt reports the final state of a whisper that was held for a guest.
type receipt struct {
	ID    digest `json:"id"`
	State State  `json:"state"`
}

func (p packet) frames() [][]byte { return [][]byte{[]byte(Header), model.Encode(p)} }

// isChat reports whether a node with these headers is a chat in the same cluster. All other nodes exchange
// only plain text with this chat.
func (c *Chat) isChat(headers map[string]string) bool {
	return headers[clusterHeader] == c.cluster && hasFlag(headers, version)
}

func hasFlag(headers map[string]string, word string) bool {
	return slices.Contains(strings.Fields(headers[Header]), word)
}

// send whispers frames to a peer. It is not an error if the peer has left.
func (c *Chat) send(ctx context.Context, to zyre.ID, frames [][]byte) error {
	if err := c.node.Whisper(ctx, to, frames...); !errors.Is(err, zyre.ErrUnknownPeer) {
		return err
	}
	return nil
}

// eventLoop handles the node's events until the node is closed and has none left.
func (c *Chat) eventLoop() {
	for {
		// Once the node has stopped, its queue limits what is left, and Close does not depend on the host.
		c.events.awaitCapacity(c.stopped)
		ev, err := c.node.Recv(context.Background())
		if err != nil {
			return
		}
		c.handle(&ev)
	}
}

// isPlainCopy reports whether a chat's event is the shout that accompanies a record, for other programs.
func isPlainCopy(ev *zyre.Event) bool {
	return ev.Kind == zyre.Shout && len(ev.Frames) == 1 && hasRecord(ev.Frames[0])
}

func isPacket(ev *zyre.Event) bool {
	return ev.Kind == zyre.Whisper && len(ev.Frames) == 2 && string(ev.Frames[0]) == Header
}

func (c *Chat) handle(ev *zyre.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[ev.Peer]
	switch {
	case ev.Kind == zyre.Enter:
		p = c.entered(ev)
	case len(ev.Frames) > 0 && naming.IsMeshMessage(ev.Frames[0]):
		return
	case p == nil:
		c.emitToHost(Event{Kind: OfNode, Node: ev})
		return
	case p.isChat && isPlainCopy(ev):
		return // the record follows in a packet
	case p.isChat && isPacket(ev):
		c.receivePacket(p, ev.Frames[1])
		return
	}
	c.emitToHost(Event{Kind: OfNode, Node: ev, Who: c.forDisplay(p.Who())})
	switch ev.Kind {
	case zyre.Whisper, zyre.Shout:
		c.receivePlain(p, ev)
		return
	case zyre.Join:
		p.rooms[ev.Group] = true
		if slices.Contains(c.joined, ev.Group) {
			p.hasPresence = false // the peer needs the time of the room
		}
		c.presenceDue.raise()
		c.queueSync(p, ev.Group)
		if p.isChat {
			c.retryKeptFiles()
		}
	case zyre.Leave:
		delete(p.rooms, ev.Group)
	case zyre.Exit:
		c.exited(p, ev.Reason)
		c.markLost(p, ev.Lost)
		if ev.Lost > 0 && ev.Reason != zyre.ReasonGoodbye {
			c.doubtCopies(func(id zyre.ID) bool { return id == p.ID })
		}
	}
	c.emit(Event{Kind: PeopleChanged})
}

// receivePacket handles a packet from a chat. It ignores packets that it cannot parse, because a later
// version may send new kinds. The caller must hold mu.
func (c *Chat) receivePacket(p *peer, text []byte) {
	var in packet
	if len(text) > maxPacket || json.Unmarshal(text, &in) != nil {
		return
	}
	switch {
	case in.Record != nil:
		c.receiveRecord(p, *in.Record)
	case in.Run != nil:
		c.receiveRun(p, in.Run)
	case in.Presence != nil:
		c.receivePresence(p, in.Presence)
	case in.Receipt != nil:
		c.receiveReceipt(p, in.Receipt)
	}
}
