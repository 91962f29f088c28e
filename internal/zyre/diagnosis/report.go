package diagnosis

import (
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// This file defines the parts of zyre.Report that the rules use unchanged. Their aliases in package zyre
// document the fields.

// Severity is the seriousness of a finding.
type Severity string

// The severities.
const (
	Problem Severity = "problem"
	Warning Severity = "warning"
	Remark  Severity = "remark"
)

// Finding is a diagnosis, with advice on how to fix it.
type Finding struct {
	Severity  Severity `json:"severity"`
	Code      string   `json:"code"`
	Peer      zre.ID   `json:"peer,omitzero"`
	Interface string   `json:"interface,omitempty"`
	Text      string   `json:"text"`
	Advice    string   `json:"advice,omitempty"`
}

// BeaconReport is the state of beacons on all interfaces.
type BeaconReport struct {
	Port      int             `json:"port"`
	Selector  string          `json:"selector"`
	Unmatched []string        `json:"unmatched"`
	Multicast string          `json:"multicast"`
	Listening bool            `json:"listening"`
	Error     string          `json:"error,omitempty"`
	ScanError string          `json:"scan_error,omitempty"`
	Heard     uint64          `json:"heard"`
	Foreign   []ForeignReport `json:"foreign"`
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
	Heard     uint64          `json:"heard"`
	LastHeard time.Time       `json:"last_heard,omitzero"`
	Addresses []AddressReport `json:"addresses"`
}

// AddressReport describes an address of an interface.
type AddressReport struct {
	Address   string    `json:"address"`
	Used      bool      `json:"used"`
	Own       bool      `json:"own"`
	Why       string    `json:"why"`
	To        string    `json:"to,omitempty"`
	Sent      uint64    `json:"sent"`
	Failed    uint64    `json:"failed"`
	Heard     uint64    `json:"heard"`
	LastSent  time.Time `json:"last_sent,omitzero"`
	LastHeard time.Time `json:"last_heard,omitzero"`
	Error     string    `json:"error,omitempty"`
	ErrorAt   time.Time `json:"error_at,omitzero"`
}

// HubReport describes a gossip hub that is listed in Config.GossipConnect.
type HubReport struct {
	Endpoint  string    `json:"endpoint"`
	Connected bool      `json:"connected"`
	Own       bool      `json:"own"`
	Error     string    `json:"error,omitempty"`
	ErrorAt   time.Time `json:"error_at,omitzero"`
}

// SwimReport is the state of SWIM.
type SwimReport struct {
	Address string       `json:"address"`
	Members int          `json:"members"`
	Seeds   []SeedReport `json:"seeds"`
}

// SeedReport describes the state of one seed in SwimConfig.Seeds.
type SeedReport struct {
	Seed     string    `json:"seed"`
	Answered bool      `json:"answered"`
	Error    string    `json:"error,omitempty"`
	ErrorAt  time.Time `json:"error_at,omitzero"`
}

// InboxReport counts the connections that peers made to this node.
type InboxReport struct {
	Address      string `json:"address"`
	FixedPorts   string `json:"fixed_ports,omitempty"`
	Accepted     uint64 `json:"accepted"`
	Full         uint64 `json:"refused_full"`
	TimedOut     uint64 `json:"refused_timeout"`
	NotZMTP      uint64 `json:"refused_not_zmtp"`
	Mechanism    uint64 `json:"refused_mechanism"`
	Identity     uint64 `json:"refused_identity"`
	Interface    uint64 `json:"refused_interface"`
	Others       uint64 `json:"refused_others"`
	OtherCluster uint64 `json:"refused_other_cluster"`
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
	Peer  zre.ID    `json:"peer,omitzero"`
	Text  string    `json:"text"`
	Info  string    `json:"info,omitempty"`
	Count uint64    `json:"count"`
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
}
