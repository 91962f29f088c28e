package node

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// Link identifies one connection, from dial to close. See the package comment for the numbers that
// the driver assigns.
type Link uint64

// Dialled reports whether this node dialed the link: it is our DEALER at a peer's inbox.
// The other links are DEALERs of peers at our inbox.
func (l Link) Dialled() bool { return l&1 == 1 }

// String returns a name such as "out7" or "in8".
func (l Link) String() string {
	if l.Dialled() {
		return fmt.Sprintf("out%d", uint64(l))
	}
	return fmt.Sprintf("in%d", uint64(l))
}

// Input is an external event that the driver passes to Step. It is one of the types below.
type Input interface {
	fmt.Stringer
	input()
}

// Heard is a valid beacon and the address that it came from, with a zone if that address is
// link-local IPv6.
type Heard struct {
	Beacon zre.Beacon
	From   netip.Addr
	Age    time.Duration // how long it has waited in its socket; 0 if that is unknown
}

// Up reports that the ZMTP handshake has completed on a link that the engine dialed.
type Up struct {
	Link   Link
	Local  netip.AddrPort
	Remote netip.AddrPort
	// Peer is the ID that the ROUTER announced in READY. It is zero if there was none, as is the
	// default with libzmq.
	Peer zre.ID
	// RoundTrip is the time of one round trip in the handshake, or 0 if it is not known.
	RoundTrip time.Duration
	Preambles bool   // READY has announced that the peer's inbox accepts preambles
	Leaf      bool   // READY has announced that the peer is a leaf
	Relay     zre.ID // the one of Dial.Relays that forwards the link; Remote is then ignored
	// Zone is the interface index that the application sees in place of the zone of Remote, unless it is 0.
	Zone int
}

// Accepted reports a new connection from a peer to our inbox. Peer comes from its ZMTP identity,
// which the driver has checked to be 01 and 16 bytes.
type Accepted struct {
	Link   Link
	Peer   zre.ID
	Remote netip.AddrPort
	Key    curve.Key // the peer's authenticated key; zero unless Config.Key is set
	Path   Path
	Relay  zre.ID // forwards the link, and Remote is ignored; zero unless Path is Relayed
}

// Read is a batch of messages, in the order in which they arrived on one link. The engine retains
// each message's Content and passes it on in Events, but does not retain the slice Msgs.
type Read struct {
	Link Link
	Msgs []zre.Msg
}

// Receiving means that a part of a message has arrived on a link. The driver reports it only after
// at least 1 KiB, so that single bytes do not count as a sign of life.
type Receiving struct{ Link Link }

// Malformed means that a link carried something that no ZRE implementation sends: a truncated
// message, or a field that exceeds a limit.
type Malformed struct {
	Link Link
	What string
}

// Lost reports that a link has closed, or that a dial has failed.
type Lost struct {
	Link Link
	// Refused means that every address refused the connection.
	Refused bool
	// Broken means that an open connection has failed, for example by a reset, and was not closed
	// cleanly by the peer. The peer may then still be running.
	Broken bool
	// Why is the human-readable reason.
	Why string
	// Err is the underlying error, if any. The engine does not inspect it, and only reports it as
	// Attempt.Err.
	Err error
}

// Wrote means that the network has accepted messages from a link's queue, with the given
// number of bytes. Both numbers are zero if only a part of a long message was accepted.
type Wrote struct {
	Link  Link
	Msgs  int
	Bytes int
}

// Drained means that the peer's host has acknowledged all data written to a link. It matters only
// after StopNode with Flush.
type Drained struct{ Link Link }

// Paused means that the driver has stopped reading a link (On), or continued, because the
// application is slow.
type Paused struct {
	Link Link
	On   bool
}

// Consumed means that the application has received events while a link is paused. The engine
// reports that to the peer, which then keeps waiting instead of closing the connection.
type Consumed struct{ Link Link }

// Credit allows the peer on an inbound link to send Msgs more whispers and shouts, with Bytes bytes
// of content in total. After the first Credit, the peer sends only what it is granted, until a
// Credit sets Unlimited. Messages of layers are exempt (see Config.IsLayer). A grant also reports
// progress, like Consumed. The engine ignores it unless Preambles is set in the peer's Route.
type Credit struct {
	Link        Link
	Msgs, Bytes int
	Unlimited   bool
}

// Addrs lists this host's addresses on the chosen interfaces. The driver reports them once at the
// start, and whenever they change.
type Addrs struct{ Own []netip.Prefix }

// Found is a hint about where another node can be dialed. Without Endpoints, the source withdraws
// its hint.
type Found struct {
	ID        zre.ID
	Endpoints []zre.Endpoint
	Source    string // constant, such as "gossip"; a new hint replaces the last one of the same source
	// Key is the peer's key according to the source. It is zero unless Config.Key is set.
	Key curve.Key
}

// Tick means that the deadline returned by Next has passed.
type Tick struct{}

// Revoked means that the owner of a key is no longer allowed in the mesh. The driver refuses its
// connections.
type Revoked struct{ Key curve.Key }

// Woke means that the machine was suspended: the wall clock and the monotonic clock disagree.
type Woke struct {
	Slept time.Duration // for how long; 0 if that is unknown
}

func (*Heard) input()     {}
func (*Up) input()        {}
func (*Accepted) input()  {}
func (*Read) input()      {}
func (*Receiving) input() {}
func (*Malformed) input() {}
func (*Lost) input()      {}
func (*Wrote) input()     {}
func (*Drained) input()   {}
func (*Paused) input()    {}
func (*Consumed) input()  {}
func (*Credit) input()    {}
func (*Addrs) input()     {}
func (*Found) input()     {}
func (*Tick) input()      {}
func (*Woke) input()      {}
func (*Revoked) input()   {}

func (i *Heard) String() string {
	s := fmt.Sprintf("heard %s port %d from %s", short(i.Beacon.ID), i.Beacon.Port, i.From)
	return s + durationPart("age", i.Age) + flagPart("key "+shortKey(i.Beacon.Key), i.Beacon.Secure)
}

func (i *Up) String() string {
	s := fmt.Sprintf("up %s local %s remote %s", i.Link, i.Local, i.Remote)
	s += idPart("peer", i.Peer) + durationPart("rtt", i.RoundTrip)
	s += flagPart("preambles", i.Preambles) + flagPart("leaf", i.Leaf)
	return s + idPart("relay", i.Relay)
}

func (i *Accepted) String() string {
	s := fmt.Sprintf("accepted %s peer %s remote %s", i.Link, short(i.Peer), i.Remote)
	switch i.Path {
	case Reverse:
		s += " reverse"
	case Relayed:
		s += " relay " + short(i.Relay)
	}
	return s + keyPart(i.Key)
}

func (i *Read) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "read %s", i.Link)
	for k := range i.Msgs {
		b.WriteString(" | ")
		b.WriteString(msgString(&i.Msgs[k], i.Msgs[k].Seq))
	}
	return b.String()
}

func (i *Receiving) String() string { return "receiving " + i.Link.String() }

func (i *Malformed) String() string { return fmt.Sprintf("malformed %s %q", i.Link, i.What) }

func (i *Lost) String() string {
	if i.Refused {
		return fmt.Sprintf("lost %s refused", i.Link)
	}
	if i.Broken {
		return fmt.Sprintf("lost %s broken %q", i.Link, i.Why)
	}
	return fmt.Sprintf("lost %s %q", i.Link, i.Why)
}

func (i *Wrote) String() string {
	return fmt.Sprintf("wrote %s msgs %d bytes %d", i.Link, i.Msgs, i.Bytes)
}

func (i *Drained) String() string { return "drained " + i.Link.String() }

func (i *Consumed) String() string { return "consumed " + i.Link.String() }

func (i *Credit) String() string {
	if i.Unlimited {
		return fmt.Sprintf("credit %s unlimited", i.Link)
	}
	return fmt.Sprintf("credit %s msgs %d bytes %d", i.Link, i.Msgs, i.Bytes)
}

func (i *Paused) String() string {
	if i.On {
		return fmt.Sprintf("paused %s", i.Link)
	}
	return fmt.Sprintf("resumed %s", i.Link)
}

func (i *Addrs) String() string {
	parts := make([]string, len(i.Own))
	for k, p := range i.Own {
		parts[k] = p.String()
	}
	return "addrs " + strings.Join(parts, " ")
}

func (i *Found) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "found %s by %s", short(i.ID), i.Source)
	for _, ep := range i.Endpoints {
		fmt.Fprintf(&b, " %s", ep)
	}
	return b.String() + keyPart(i.Key)
}

func (*Tick) String() string   { return "tick" }
func (i *Woke) String() string { return "woke" + durationPart("after", i.Slept) }

func (i *Revoked) String() string { return "revoked " + shortKey(i.Key) }

// short returns the first 8 hex digits of an ID, for display.
func short(id zre.ID) string { return id.String()[:8] }

// The functions below format an optional part of a line, with a space before it. They return "" for a zero value.

func flagPart(name string, isSet bool) string {
	if !isSet {
		return ""
	}
	return " " + name
}

func idPart(name string, id zre.ID) string { return flagPart(name+" "+short(id), !id.IsZero()) }

func keyPart(key curve.Key) string { return flagPart("key "+shortKey(key), !key.IsZero()) }

func durationPart(name string, d time.Duration) string { return flagPart(name+" "+d.String(), d > 0) }
