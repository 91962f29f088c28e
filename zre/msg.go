package zre

import "fmt"

// Kind is the id of a message type. RFC 36 defines 1 to 7, and the C implementation adds 8 to 10.
type Kind uint8

// The ten messages.
const (
	KindHello   Kind = 1
	KindWhisper Kind = 2
	KindShout   Kind = 3
	KindJoin    Kind = 4
	KindLeave   Kind = 5
	KindPing    Kind = 6
	KindPingOK  Kind = 7
	KindElect   Kind = 8
	KindLeader  Kind = 9
	KindGoodbye Kind = 10
)

var kindNames = [...]string{
	KindHello: "HELLO", KindWhisper: "WHISPER", KindShout: "SHOUT",
	KindJoin: "JOIN", KindLeave: "LEAVE", KindPing: "PING", KindPingOK: "PING-OK",
	KindElect: "ELECT", KindLeader: "LEADER", KindGoodbye: "GOODBYE",
}

// Known reports whether this package can read the body of k.
func (k Kind) Known() bool { return k >= KindHello && k <= KindGoodbye }

// String returns the name in RFC 36, or "id 99" for an unknown one.
func (k Kind) String() string {
	if k.Known() {
		return kindNames[k]
	}
	return fmt.Sprintf("id %d", uint8(k))
}

// Msg is one ZRE message. A Msg returned by Decode is valid for sending, and the fields that its
// Kind does not use are zero.
type Msg struct {
	Kind   Kind
	Status byte   // HELLO, JOIN, LEAVE: the sender's group status after the change
	Seq    uint16 // sequence number per sender and receiver, starting at 1 with HELLO
	Group  string // SHOUT, JOIN, LEAVE, ELECT, LEADER: 1 to 255 bytes
	Node   string // ELECT: the challenger; LEADER: the leader; text as received
	Hello  *Hello // HELLO only
	// Content holds the frames of WHISPER and SHOUT, possibly none. After Decode, they alias the
	// frames that were passed to it.
	Content [][]byte
}

// Hello contains the fields that only HELLO has.
type Hello struct {
	Endpoint string   // where the sender's ROUTER listens, up to 255 bytes
	Groups   []string // what the sender has joined, 1 to 255 bytes each; duplicates are kept
	Name     string   // up to 255 bytes, not necessarily UTF-8
	Headers  Headers
}

// Headers are the name and value pairs of HELLO, in wire order. The order is not significant: C
// nodes send them in hash table order.
type Headers []Header

// Header is a name and its value. Name is at most 255 bytes long.
type Header struct{ Name, Value string }

// KeyHeader is the header with the public key of a node that uses CURVE, in Z85. C
// nodes send it too.
const KeyHeader = "X-PUBLICKEY"

// Get returns the value of the named header. If there are duplicates, the first wins, as in C Zyre.
func (h Headers) Get(name string) (string, bool) {
	for i := range h {
		if h[i].Name == name {
			return h[i].Value, true
		}
	}
	return "", false
}
