package apptest

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// The limits of a Config.
const (
	// MaxHosts keeps all pairs of hosts within the kernel's default of 1024 neighbors.
	MaxHosts    = 30
	MinDuration = time.Second
	MaxDuration = 24 * time.Hour
	MaxExitCode = 255
)

// DefaultHosts is the number of hosts if neither a flag nor a plan sets it.
const DefaultHosts = 3

// Config describes a test.
type Config struct {
	Hosts        int
	Duration     time.Duration // how long faults are injected
	Settle       time.Duration // how long Check may fail afterwards
	Seed         uint64
	Kinds        []Kind
	Plan         *Plan         // if not nil, replaces Seed and Kinds; must agree with Hosts and Duration
	Inject       []Kind        // prepare the hosts for these faults, which the workload may inject
	Unprivileged bool          // run all commands as the user nobody
	WiFi         bool          // the hosts share a radio medium instead of a switch
	Command      []string      // runs on each host
	Ready        string        // a shell command that must pass before the workload and the faults start, or ""
	ReadyTimeout time.Duration // how long Ready may fail
	Workload     string        // a shell command that runs during the faults, or ""
	Check        string        // a shell command that verifies the result, or ""
	FatalExit    int           // an exit code of Check that fails the test without a retry, or 0
	Dir          string        // contains the hosts' directories; if empty, a temporary directory is used
	From         string        // a directory or FromEmpty, whose files the test uses instead of those in Dir; or ""
	Program      []string      // the words that start this executable in CommandLine; nil means "zyre"

	// ClaimDir and PrepareDir set these.
	lock     *disk.Locked // on the directory that the test writes to, or nil
	standIn  string       // with From, the directory that is mounted on Dir in the sandbox
	snapshot string       // without From, its value for a repeat
	warning  string       // how the files of a repeat differ from the original ones
}

// An EventType classifies an Event.
type EventType string

// The types of events.
const (
	Fault  EventType = "FAULT"  // a fault begins
	Healed EventType = "HEALED" // a fault ends
	Output EventType = "OUTPUT" // a program, the workload or the check has printed a line
	Failed EventType = "FAILED" // a program, the workload or an attempt of the check has failed
	Note   EventType = "NOTE"   // any other step of the test
)

// The sources of events that do not come from a program's host.
const (
	readyName    = "ready"
	checkName    = "check"
	workloadName = "workload"
)

// An Event is one entry in the timeline of a test.
type Event struct {
	Type      EventType     `json:"type"`
	At        time.Duration `json:"at_ns"`            // since the start of the programs
	Source    string        `json:"source,omitempty"` // the name of a host, "ready", "workload" or "check"
	Kind      Kind          `json:"fault,omitempty"`
	Hosts     []int         `json:"hosts,omitempty"`    // the numbered hosts that a fault affects
	Workload  bool          `json:"workload,omitempty"` // the fault names the workload's host
	Text      string        `json:"text"`               // contains no control characters except tabs
	Arguments string        `json:"-"`                  // the fault's arguments in a plan, which tell overlapping faults apart
}

// Label returns the prefix that is printed before the text of e.
func (e Event) Label() string {
	switch {
	case e.Source != "":
		return e.Source
	case e.Type == Note:
		return "tester"
	}
	return string(e.Type)
}
