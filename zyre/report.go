package zyre

import "time"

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

// Finding is a diagnosis, with advice on how to fix it.
type Finding struct {
	Severity Severity `json:"severity"`
	// Code is a machine-readable name for the kind of finding. The codes are listed in
	// docs/reference/findings.md.
	Code      string `json:"code"`
	Peer      ID     `json:"peer,omitzero"`
	Interface string `json:"interface,omitempty"`
	Text      string `json:"text"` // what is wrong
	// Advice describes the fix. It may contain several paragraphs, separated by empty
	// lines. Within a paragraph, every line after the first is a command.
	Advice string `json:"advice,omitempty"`
}

// Severity is the seriousness of a finding.
type Severity string

// The severities.
const (
	Problem Severity = "problem" // a peer cannot connect
	Warning Severity = "warning" // something may not work as intended
	Remark  Severity = "remark"  // informational only
)

// BeaconReport is the state of beacons on all interfaces.
type BeaconReport struct {
	Port      int      `json:"port"`      // UDP port; negative: no beacons
	Selector  string   `json:"selector"`  // the configured interface selector; empty: the default
	Unmatched []string `json:"unmatched"` // terms of Selector that match no interface
	Multicast string   `json:"multicast"` // the IPv6 group
	// If Listening is false, Error contains the reason.
	Listening bool   `json:"listening"`
	Error     string `json:"error,omitempty"`
	// ScanError is the error from listing this host's interfaces, or empty if that succeeded.
	ScanError string `json:"scan_error,omitempty"`

	Heard   uint64          `json:"heard"`   // beacons of other nodes
	Foreign []ForeignReport `json:"foreign"` // datagrams that are not beacons, grouped by defect
}

// ForeignReport counts datagrams on the beacon port that are not beacons.
type ForeignReport struct {
	What     string    `json:"what"`
	Count    uint64    `json:"count"`
	LastFrom string    `json:"last_from"`
	Last     time.Time `json:"last"`
}

// InterfaceReport describes a network interface.
type InterfaceReport struct {
	Name      string          `json:"name"`
	Index     int             `json:"index"`
	Loopback  bool            `json:"loopback"`
	Heard     uint64          `json:"heard"` // beacons of other nodes
	LastHeard time.Time       `json:"last_heard,omitzero"`
	Addresses []AddressReport `json:"addresses"`
}

// AddressReport describes an address of an interface. An interface without
// addresses gets one report, with an empty Address and the reason.
type AddressReport struct {
	Address string `json:"address"` // as a CIDR
	Used    bool   `json:"used"`    // beacons are sent from it
	Own     bool   `json:"own"`     // peers may reach this node at this address, and beacons from its subnet are accepted
	Why     string `json:"why"`     // why it is used or not
	To      string `json:"to,omitempty"`

	Sent      uint64    `json:"sent"`
	Failed    uint64    `json:"failed"`
	Heard     uint64    `json:"heard"` // datagrams on the beacon port, including our own
	LastSent  time.Time `json:"last_sent,omitzero"`
	LastHeard time.Time `json:"last_heard,omitzero"`
	Error     string    `json:"error,omitempty"` // error of the last failed send
	ErrorAt   time.Time `json:"error_at,omitzero"`
}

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

// HubReport describes a gossip hub that is listed in Config.GossipConnect.
type HubReport struct {
	Endpoint  string    `json:"endpoint"`
	Connected bool      `json:"connected"`
	Own       bool      `json:"own"`             // the endpoint is this node's own, so it is not dialed
	Error     string    `json:"error,omitempty"` // why it is not connected
	ErrorAt   time.Time `json:"error_at,omitzero"`
}

// SwimReport is the state of SWIM.
type SwimReport struct {
	Address string       `json:"address"` // where members reach this node; empty without a network
	Members int          `json:"members"` // including this node
	Seeds   []SeedReport `json:"seeds"`   // in the order of SwimConfig.Seeds
}

// SeedReport describes the state of one seed in SwimConfig.Seeds.
type SeedReport struct {
	Seed     string    `json:"seed"`
	Answered bool      `json:"answered"`        // true if it answered the last time
	Error    string    `json:"error,omitempty"` // why it did not answer
	ErrorAt  time.Time `json:"error_at,omitzero"`
}

// InboxReport counts the connections that peers made to this node.
type InboxReport struct {
	Address string `json:"address"`
	// FixedPorts is the port or range of Config.Listen; empty if the port is random.
	FixedPorts string `json:"fixed_ports,omitempty"`
	Accepted   uint64 `json:"accepted"`
	// Refused connections, by reason: too many, no answer in time, another
	// protocol, another security mechanism, an invalid identity, an interface
	// that is not selected, and others.
	Full         uint64 `json:"refused_full"`
	TimedOut     uint64 `json:"refused_timeout"`
	NotZMTP      uint64 `json:"refused_not_zmtp"`
	Mechanism    uint64 `json:"refused_mechanism"`
	Identity     uint64 `json:"refused_identity"`
	Interface    uint64 `json:"refused_interface"`
	Others       uint64 `json:"refused_others"`
	OtherCluster uint64 `json:"refused_other_cluster"` // HELLOs from nodes of other clusters
	AcceptErrors uint64 `json:"accept_errors"`
}

// ClockReport counts jumps of the wall clock, caused by system sleep or by setting the
// clock.
type ClockReport struct {
	Jumps uint64        `json:"jumps"`
	Last  time.Duration `json:"last_ns"`
	At    time.Time     `json:"at,omitzero"`
}

// Trouble is a problem that the node has recorded, with the number of occurrences.
type Trouble struct {
	Peer  ID        `json:"peer,omitzero"`
	Text  string    `json:"text"`
	Info  string    `json:"info,omitempty"` // details of the last occurrence
	Count uint64    `json:"count"`
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
}
