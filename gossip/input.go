package gossip

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// Link is the number that identifies a connection. Numbers are never reused.
type Link uint64

// Dialled reports whether the link is a connection to a hub, whose number the engine has
// assigned. The others are connections of leaves.
func (l Link) Dialled() bool { return l&1 == 1 }

// String returns a name such as "hub7" or "leaf8".
func (l Link) String() string {
	if l.Dialled() {
		return fmt.Sprintf("hub%d", uint64(l))
	}
	return fmt.Sprintf("leaf%d", uint64(l))
}

// Input is an external event that the driver passes to Step. It is one of the types below.
type Input interface {
	fmt.Stringer
	input()
}

// Up reports that a dialed link has completed its ZMTP handshake. Hub is the ID that a go-zyre hub
// announces in READY, or zero for a CZMQ hub. Own is true if the link leads to a listener of this
// node; the ID alone does not show that, because another node may have the same ID. Local is the
// address of this end of the link; if it is invalid, the hub publishes no observed endpoint for
// this node.
type Up struct {
	Link  Link
	Hub   zre.ID
	Own   bool
	Local netip.Addr
}

// Accepted means that a leaf has connected.
type Accepted struct {
	Link   Link
	Remote netip.AddrPort
}

// Read is a batch of messages, in the order in which they arrived on one link. The engine
// does not keep them.
type Read struct {
	Link Link
	Msgs []Msg
}

// Malformed means that malformed frames have arrived on a link.
type Malformed struct {
	Link   Link
	Frames int
	What   string // what is wrong with the first frame
}

// Wrote reports how many bytes of a link's queued frames the network has accepted.
type Wrote struct {
	Link  Link
	Bytes int
}

// Lost means that a link has closed, or that a dial has failed.
type Lost struct {
	Link Link
	Why  string
}

// Tick means that the deadline returned by Next has passed.
type Tick struct{}

func (*Up) input()        {}
func (*Accepted) input()  {}
func (*Read) input()      {}
func (*Malformed) input() {}
func (*Wrote) input()     {}
func (*Lost) input()      {}
func (*Tick) input()      {}

func (i *Up) String() string {
	if i.Hub.IsZero() {
		return fmt.Sprintf("up %s", i.Link)
	}
	return fmt.Sprintf("up %s id %s", i.Link, short(i.Hub))
}

func (i *Accepted) String() string { return fmt.Sprintf("accepted %s from %s", i.Link, i.Remote) }

func (i *Read) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "read %s", i.Link)
	for k := range i.Msgs {
		b.WriteString(" | " + i.Msgs[k].String())
	}
	return b.String()
}

func (i *Malformed) String() string {
	return fmt.Sprintf("malformed %s frames %d %q", i.Link, i.Frames, i.What)
}

func (i *Wrote) String() string { return fmt.Sprintf("wrote %s bytes %d", i.Link, i.Bytes) }
func (i *Lost) String() string  { return fmt.Sprintf("lost %s %q", i.Link, i.Why) }
func (*Tick) String() string    { return "tick" }

// short returns the first 8 hex digits of an ID, for display.
func short(id zre.ID) string { return id.String()[:8] }
