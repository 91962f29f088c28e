package diagnosis

import (
	"net/netip"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// The texts of the node's troubles that rules look for, in addition to those of package node.
const (
	NoteStuck      = "the application is blocked sending and is not receiving events"
	NoteStaleAllow = "cannot read the key list: using its last valid version"
	NoteStaleKnown = "cannot read or write the known-peers file: using its last valid version, and keeping new peers in memory until the node stops"
)

// Evidence is the input of the rules. Unless a comment explains it, a field of this type and of its
// parts means the same as in zyre.Report, which this package cannot import.
type Evidence struct {
	Time       time.Time
	ID         zre.ID
	Name       string
	Cluster    string
	Endpoints  []string
	Leaf       bool
	Uptime     time.Duration
	Beacon     Beacon
	Interfaces []Interface
	Peers      []Peer
	Static     []Static
	Hubs       []Hub
	Swim       *Swim
	Inbox      Inbox
	Clock      Clock
	Troubles   []Trouble

	Setup          Setup         // the node's security settings
	HasKeyList     bool          // it has a keyring or a roster
	ReloadInterval time.Duration // how often the node reads its access control files

	isMacOS  bool      // set by InspectRoutes
	detours  []detour  // set by InspectRoutes
	findings []Finding // the conclusions so far
}

// Finding is a conclusion of the rules: see zyre.Finding.
type Finding struct {
	Severity  Severity
	Code      string
	Peer      zre.ID
	Interface string
	Text      string
	Advice    string
}

// Severity is the seriousness of a finding.
type Severity string

// The severities, with the values of zyre.Severity.
const (
	Problem Severity = "problem"
	Warning Severity = "warning"
	Remark  Severity = "remark"
)

// Peer is a peer, whether or not it is connected.
type Peer struct {
	ID        zre.ID
	Name      string
	Member    string
	State     string
	Cluster   string
	Endpoint  string
	Heard     []string // the source addresses of its beacons, latest first
	Hinted    []string
	Offered   []string
	ReachesUs bool
	Reached   bool
	Path      string
	Relay     zre.ID
	Leaf      bool
	IsRelay   bool
	Dial

	Out  node.Path  // the path of our mailbox
	In   node.Path  // the path of the peer's connection to our inbox
	From netip.Addr // the source address of that connection, if any

	// Set by InspectRoutes.
	source     netip.Addr // the local address of this host's route to the peer, if known
	unresolved bool       // the peer's address does not answer ARP
}

// Dial is the current or latest attempt to connect to a peer or endpoint.
type Dial struct {
	Dialling time.Duration
	Targets  []string
	Error    string

	Cause        error // the error whose text is Error, if dialing failed
	IsUnlisted   bool  // it failed because the peer's key is not on this node's list
	IsRestricted bool  // it failed because Config.Listen or Config.Interface excludes the route
}

// Static is an endpoint that the node is configured to dial.
type Static struct {
	Endpoint string
	Peer     zre.ID
	Own      bool
	OfName   string // the host name that has resolved to Endpoint, if any
	Dial
}

// Beacon is the state of beacons on all interfaces.
type Beacon struct {
	Port      int
	Selector  string
	Unmatched []string
	Listening bool
	Error     string
	ScanError string
	Heard     uint64
	Foreign   []Foreign
}

// Interface is a network interface.
type Interface struct {
	Name      string
	Loopback  bool
	Addresses []Address
}

// Swim is the state of SWIM.
type Swim struct {
	Members int
	Seeds   []Seed
}

// Address has the fields of zyre.AddressReport.
type Address struct {
	Address   string
	Used      bool
	Own       bool
	Why       string
	To        string
	Sent      uint64
	Failed    uint64
	Heard     uint64
	LastSent  time.Time
	LastHeard time.Time
	Error     string
	ErrorAt   time.Time
}

// Foreign has the fields of zyre.ForeignReport.
type Foreign struct {
	What     string
	Count    uint64
	LastFrom string
	Last     time.Time
}

// Hub has the fields of zyre.HubReport.
type Hub struct {
	Endpoint  string
	Connected bool
	Own       bool
	Error     string
	ErrorAt   time.Time
}

// Seed has the fields of zyre.SeedReport.
type Seed struct {
	Seed     string
	Answered bool
	Error    string
	ErrorAt  time.Time
}

// Inbox has the fields of zyre.InboxReport.
type Inbox struct {
	Address      string
	FixedPorts   string
	Accepted     uint64
	Full         uint64
	TimedOut     uint64
	NotZMTP      uint64
	Mechanism    uint64
	Identity     uint64
	Interface    uint64
	Others       uint64
	OtherCluster uint64
	AcceptErrors uint64
}

// Clock has the fields of zyre.ClockReport.
type Clock struct {
	Jumps uint64
	Last  time.Duration
	At    time.Time
}

// Trouble has the fields of zyre.Trouble.
type Trouble struct {
	Peer  zre.ID
	Text  string
	Info  string
	Count uint64
	First time.Time
	Last  time.Time
}
