package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
)

// Report is a snapshot that explains why peers can or cannot reach each other.
// Node.Diagnose returns it, and zyre doctor prints it. Its JSON form is stable: fields
// are only ever added, lists are never null, times use RFC 3339, and fields that end in
// _ns are nanoseconds. Text from the network is not escaped.
type Report struct {
	Time      time.Time     `json:"time"`
	ID        ID            `json:"id"`
	Name      string        `json:"name"`
	Member    string        `json:"member,omitempty"` // Identity.Name of this node
	Cluster   string        `json:"cluster,omitempty"`
	Leaf      bool          `json:"leaf,omitempty"` // Config.Leaf
	Uptime    time.Duration `json:"uptime_ns"`
	Endpoints []string      `json:"endpoints"`

	// Findings are the conclusions, the most serious first.
	Findings []Finding `json:"findings"`

	Beacon     BeaconReport      `json:"beacon"`
	Interfaces []InterfaceReport `json:"interfaces"` // in the system's order
	Peers      []PeerReport      `json:"peers"`      // connected or not, sorted by ID
	Static     []StaticReport    `json:"static"`     // in the order of Config.Peers and of the calls of Connect
	Hubs       []HubReport       `json:"hubs"`       // gossip hubs, in the order of Config.GossipConnect
	Swim       *SwimReport       `json:"swim,omitempty"`
	Inbox      InboxReport       `json:"inbox"`
	Clock      ClockReport       `json:"clock"`
	// Troubles lists the last 64 distinct problems that the node has recorded, newest
	// first. Repeats of the same text for the same peer are merged.
	Troubles []Trouble `json:"troubles"`
}

// Finding is a diagnosis, with advice on how to fix it. Its fields are:
//
//	Severity  Severity
//	// Code is a machine-readable name for the kind of finding. The codes are listed in
//	// docs/reference/findings.md.
//	Code      string
//	Peer      ID
//	Interface string
//	Text      string   // what is wrong
//	// Advice describes the fix. It may contain several paragraphs, separated by empty
//	// lines. Within a paragraph, every line after the first is a command.
//	Advice    string
type Finding = diagnosis.Finding

// Severity is the seriousness of a finding.
type Severity = diagnosis.Severity

// The severities.
const (
	Problem = diagnosis.Problem // "problem": a peer cannot connect
	Warning = diagnosis.Warning // "warning": something may not work as intended
	Remark  = diagnosis.Remark  // "remark": informational only
)

// BeaconReport is the state of beacons on all interfaces. Its fields are:
//
//	Port      int             // UDP port; negative: no beacons
//	Selector  string          // the configured interface selector; empty: the default
//	Unmatched []string        // terms of Selector that match no interface
//	Multicast string          // the IPv6 group
//	// If Listening is false, Error contains the reason.
//	Listening bool
//	Error     string
//	// ScanError is the error from listing this host's interfaces, or empty if that succeeded.
//	ScanError string
//	Heard     uint64          // beacons of other nodes
//	Foreign   []ForeignReport // datagrams that are not beacons, grouped by defect
type BeaconReport = diagnosis.BeaconReport

// ForeignReport counts datagrams on the beacon port that are not beacons. Its fields are:
//
//	What     string
//	Count    uint64
//	LastFrom string
//	Last     time.Time
type ForeignReport = diagnosis.ForeignReport

// InterfaceReport describes a network interface. Its fields are:
//
//	Name      string
//	Index     int
//	Loopback  bool
//	Heard     uint64          // beacons of other nodes
//	LastHeard time.Time
//	Addresses []AddressReport
type InterfaceReport = diagnosis.InterfaceReport

// AddressReport describes an address of an interface. An interface without
// addresses gets one report, with an empty Address and the reason. Its fields are:
//
//	Address   string    // as a CIDR
//	Used      bool      // beacons are sent from it
//	Own       bool      // peers may reach this node at this address, and beacons from its subnet are accepted
//	Why       string    // why it is used or not
//	To        string
//	Sent      uint64
//	Failed    uint64
//	Heard     uint64    // datagrams on the beacon port, including our own
//	LastSent  time.Time
//	LastHeard time.Time
//	Error     string    // error of the last failed send
//	ErrorAt   time.Time
type AddressReport = diagnosis.AddressReport

// PeerReport describes a peer, whether or not it is connected.
type PeerReport struct {
	ID   ID     `json:"id"`
	Name string `json:"name"`
	// Member is the peer's authenticated name (Identity.Name). It is empty until the peer is
	// connected.
	Member string `json:"member,omitempty"`
	// State is READY, EVASIVE or SILENT for a connected peer. Otherwise, it is one of:
	//
	//   - REFUSED: the peer is in another cluster;
	//   - DIALLING: this node is dialing it;
	//   - UNREACHABLE: the last dial failed;
	//   - UNANSWERED: the peer has not answered our HELLO;
	//   - WAITING: none of these.
	State      string        `json:"state"`
	Cluster    string        `json:"cluster,omitempty"`
	Endpoint   string        `json:"endpoint,omitempty"` // where it was reached
	Heard      []HeardReport `json:"heard"`              // where its beacons came from, latest first
	Hinted     []string      `json:"hinted"`             // where it may be, according to gossip or a relay
	Offered    []string      `json:"offered"`            // where it can be dialed, according to its HELLO
	ReachesUs  bool          `json:"reaches_us"`         // its HELLO has arrived
	Reached    bool          `json:"reached"`            // our connection to it is open
	RTT        time.Duration `json:"rtt_ns"`
	Queued     int           `json:"queued"`
	DialReport               // the current direct dial, or the last one

	// Path and Relay have the same meaning as [Peer.Path] and [Peer.Relay]. Path is empty until the
	// peer is connected.
	Path  string `json:"path,omitempty"`
	Relay ID     `json:"relay,omitzero"`
	// Leaf reports whether the peer is a leaf. It is known only if ReachesUs is true.
	Leaf bool `json:"leaf,omitempty"`
	// IsRelay reports whether the peer has introduced other nodes to this one: see Config.Relay.
	IsRelay bool `json:"is_relay,omitempty"`
	// Groups are the peer's groups. They are known only if ReachesUs is true.
	Groups []string `json:"groups"`
}

// HeardReport is an address from which a peer's beacons were received.
type HeardReport struct {
	Address string    `json:"address"`
	Last    time.Time `json:"last"`
}

// DialReport describes this node's current or latest attempt to connect to a peer or
// endpoint.
type DialReport struct {
	Dialling time.Duration `json:"dialling_ns"` // duration of the current dial; 0 if there is none
	Targets  []string      `json:"targets"`
	Error    string        `json:"dial_error,omitempty"`
	ErrorAt  time.Time     `json:"dial_error_at,omitzero"`
}

// StaticReport describes an endpoint that was listed in Config.Peers or passed to
// [Node.Connect], or one of several addresses of its host name.
type StaticReport struct {
	Endpoint string `json:"endpoint"`
	Peer     ID     `json:"peer,omitzero"` // the peer at that endpoint
	Greeted  bool   `json:"greeted"`       // a peer was reached and has not answered yet
	Own      bool   `json:"own"`           // the endpoint belongs to this node
	DialReport
}

// HubReport describes a gossip hub that is listed in Config.GossipConnect. Its fields are:
//
//	Endpoint  string
//	Connected bool
//	Own       bool      // the endpoint is this node's own, so it is not dialed
//	Error     string    // why it is not connected
//	ErrorAt   time.Time
type HubReport = diagnosis.HubReport

// SwimReport is the state of SWIM. Its fields are:
//
//	Address string       // where members reach this node; empty without a network
//	Members int          // including this node
//	Seeds   []SeedReport // in the order of SwimConfig.Seeds
type SwimReport = diagnosis.SwimReport

// SeedReport describes the state of one seed in SwimConfig.Seeds. Its fields are:
//
//	Seed     string
//	Answered bool      // true if it answered the last time
//	Error    string    // why it did not answer
//	ErrorAt  time.Time
type SeedReport = diagnosis.SeedReport

// InboxReport counts the connections that peers made to this node. Its fields are:
//
//	Address      string
//	// FixedPorts is the port or range of Config.Listen; empty if the port is random.
//	FixedPorts   string
//	Accepted     uint64
//	// Refused connections, by reason: too many, no answer in time, another
//	// protocol, another security mechanism, an invalid identity, an interface
//	// that is not selected, and others.
//	Full         uint64
//	TimedOut     uint64
//	NotZMTP      uint64
//	Mechanism    uint64
//	Identity     uint64
//	Interface    uint64
//	Others       uint64
//	OtherCluster uint64 // HELLOs from nodes of other clusters
//	AcceptErrors uint64
type InboxReport = diagnosis.InboxReport

// ClockReport counts jumps of the wall clock, caused by system sleep or by setting the
// clock. Its fields are:
//
//	Jumps uint64
//	Last  time.Duration
//	At    time.Time
type ClockReport = diagnosis.ClockReport

// Trouble is a problem that the node has recorded, with the number of occurrences. Its fields are:
//
//	Peer  ID
//	Text  string
//	Info  string    // details of the last occurrence
//	Count uint64
//	First time.Time
//	Last  time.Time
type Trouble = diagnosis.Trouble
