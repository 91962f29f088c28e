package link

import "slices"

// SocketType is a ZeroMQ socket type, as announced by the Socket-Type property in READY.
type SocketType string

// The socket types that this project uses or connects to.
const (
	Dealer SocketType = "DEALER"
	Router SocketType = "ROUTER"
	Req    SocketType = "REQ"
	Rep    SocketType = "REP"
	Pub    SocketType = "PUB"
	Sub    SocketType = "SUB"
	XPub   SocketType = "XPUB"
	XSub   SocketType = "XSUB"
)

// compatibleWith lists, for each type, the types that may be at the other end.
// RFC 23, "The Socket-Type Property".
var compatibleWith = map[SocketType][]SocketType{
	Dealer: {Router, Dealer, Rep},
	Router: {Dealer, Router, Req},
	Req:    {Rep, Router},
	Rep:    {Req, Dealer},
	Pub:    {Sub, XSub},
	Sub:    {Pub, XPub},
	XPub:   {Sub, XSub},
	XSub:   {Pub, XPub},
}

// Compatible reports whether s may be connected to peer. An unknown type is
// compatible with nothing.
func (s SocketType) Compatible(peer SocketType) bool {
	return slices.Contains(compatibleWith[s], peer)
}

// announcesIdentity reports whether READY of this type has an Identity.
// RFC 23, "The Identity Property".
func (s SocketType) announcesIdentity() bool {
	return s == Dealer || s == Router || s == Req
}

// publishes reports whether subscriptions are messages to this type.
func (s SocketType) publishes() bool { return s == Pub || s == XPub }
