package node

import (
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/preset"
	"github.com/zyremesh/go-zyre/zre"
)

// Defaults of Config. The times are those of the C implementation.
const (
	DefaultInterval = 1 * time.Second
	DefaultEvasive  = 5 * time.Second
	DefaultExpired  = 30 * time.Second
	DefaultSlowPeer = 10 * time.Second
)

// Defaults of Limits.
const (
	DefaultPeers      = 4096
	DefaultGroups     = 1024
	DefaultQueueMsgs  = 64 * 1024
	DefaultQueueBytes = 64 << 20
	DefaultMessage    = 64 << 20
	DefaultFrames     = 1024
)

// Config is the configuration of an engine. New reads it once.
type Config struct {
	ID      zre.ID // required
	Name    string // up to 255 bytes; if empty, the first 6 hex digits of ID
	Headers zre.Headers
	// Incarnation distinguishes the runs of a node that keeps its ID across restarts. It is sent in
	// the header X-ZYRE-INCARNATION, and is 0 for other nodes.
	Incarnation uint64
	Groups      []string // joined before the first HELLO
	Contest     []string // joined likewise; this node contends for their leadership
	// Cluster separates meshes: two nodes never connect if both announce a cluster in the header
	// X-ZYRE-CLUSTER and the names differ.
	Cluster string

	// Key is this node's public key in a secure mesh. The driver then ensures that every connection
	// authenticates its peer's key. If zero, connections are not authenticated.
	Key curve.Key

	Port      uint16         // port of the inbox, for beacons and endpoints
	Advertise []zre.Endpoint // sent to peers instead of this host's addresses; other implementations learn only the first
	Static    []Target       // dialed forever
	Beacon    bool           // send and handle beacons
	NoReverse bool           // never open reverse connections
	Relay     bool           // introduce peers to each other; the driver forwards between them
	Leaf      bool           // send no beacons, and connect only to nodes that are not leaves
	// MeshSize is how many leaves a leaf assumes to exist until a peer reports their number.
	MeshSize int

	Interval time.Duration // between beacons; if zero, DefaultInterval
	Evasive  time.Duration // silence before PING and EVASIVE; if zero, DefaultEvasive
	Expired  time.Duration // silence before EXIT; if zero, DefaultExpired
	SlowPeer time.Duration // how long a peer may accept no data before EXIT; if zero, DefaultSlowPeer
	// LowPower makes an idle node send fewer beacons and PINGs. Interval then defaults to 2 s, and
	// Expired to 60 s. Unless Evasive is set, an idle peer is pinged only after 30 s of silence.
	LowPower bool

	// IsLayer reports whether a message belongs to a protocol whose receiver handles it immediately,
	// so that it needs no Credit. If nil, all whispers and shouts need credit.
	IsLayer func(content [][]byte) bool

	Limits Limits
	Seed   uint64 // seed of the random number generator
}

// Target is an endpoint and, in a secure mesh, the key with which the node at that endpoint must authenticate.
type Target struct {
	Endpoint zre.Endpoint
	Key      curve.Key
	// Remembered means that the endpoint was not configured, but saved when a peer was reached there
	// earlier. Its dials are guarded (see Dial), and their failures are not reported.
	Remembered bool
}

// Limits restricts the state that peers and the local application can make the engine store. Zero
// means the default.
type Limits struct {
	Peers      int // known peers, entered or not
	Groups     int // groups of one peer
	QueueMsgs  int // messages queued to one peer
	QueueBytes int // bytes queued to one peer; an empty queue also accepts one larger message
	Message    int // content of one message, in bytes
	Frames     int // content frames of one message
}

// withDefaults returns c with defaults for zero fields.
func (c Config) withDefaults() Config {
	if c.Name == "" {
		c.Name = c.ID.String()[:6]
	}
	if c.LowPower {
		preset.Set(&c.Interval, LowPowerInterval)
		preset.Set(&c.Expired, LowPowerExpired)
	}
	preset.Set(&c.Interval, DefaultInterval)
	preset.Set(&c.Evasive, DefaultEvasive)
	preset.Set(&c.Expired, DefaultExpired)
	preset.Set(&c.SlowPeer, DefaultSlowPeer)
	l := &c.Limits
	preset.Set(&l.Peers, DefaultPeers)
	preset.Set(&l.Groups, DefaultGroups)
	preset.Set(&l.QueueMsgs, DefaultQueueMsgs)
	preset.Set(&l.QueueBytes, DefaultQueueBytes)
	preset.Set(&l.Message, DefaultMessage)
	preset.Set(&l.Frames, DefaultFrames)
	return c
}
