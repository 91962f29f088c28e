package gossip

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/zre"
)

// Link is the number that identifies a connection. Numbers are never reused. Those of connections
// to hubs are odd, and those of leaves are even.
type Link uint64

// Input is an external event that the driver passes to Step. It is one of the types below.
type Input interface{ input() }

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
