// Package plan is part of tester: it parses the plan of a distributed test. A plan specifies which
// nodes run on which agents, what their applications send, when faults are injected, and the
// expected results. It is a short YAML document:
//
//	name: kitchen and hall
//	agents: 2
//	duration: 1m
//	nodes:
//	  - name: cook
//	    count: 3
//	    talk: {greet: true, answer: true, churn: 10}
//	faults:
//	  - {at: 20s, do: kill, nodes: "cook-*", pick: 1, for: 5s}
//	expect:
//	  detection: 2s
//
// [Plan] describes every field. A plan cannot name a program to run or a file to read.
package plan

import (
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
)

// Plan is a distributed test.
type Plan struct {
	Name     string        `yaml:"name" json:"name"`
	Seed     uint64        `yaml:"seed" json:"seed"`         // seed of random choices; 1 by default
	Agents   int           `yaml:"agents" json:"agents"`     // agents required to start; 1 by default
	Duration time.Duration `yaml:"duration" json:"duration"` // length of the fault phase, from the start of the last node
	Settle   time.Duration `yaml:"settle" json:"settle"`     // time allowed for reconnecting afterwards; 10 s by default
	Mesh     Mesh          `yaml:"mesh" json:"mesh"`
	Nodes    []Nodes       `yaml:"nodes" json:"nodes"`
	Faults   []Fault       `yaml:"faults" json:"faults"`
	Expect   Expect        `yaml:"expect" json:"expect"`
}

// Mesh contains the settings of all nodes under test. Zero fields select the defaults of
// zyre.Config, except for Port.
type Mesh struct {
	Port     int           `yaml:"port" json:"port"` // beacon port; 15670 by default, which differs from the agents' own
	Interval time.Duration `yaml:"interval" json:"interval"`
	Evasive  time.Duration `yaml:"evasive" json:"evasive"`
	Expired  time.Duration `yaml:"expired" json:"expired"`
}

// Nodes describes one kind of node. Nodes of the kind cook on the agent lab are named cook-1@lab,
// cook-2@lab and so on.
type Nodes struct {
	Name    string     `yaml:"name" json:"name"`
	Count   int        `yaml:"count" json:"count"` // on each agent; 1 by default
	On      string     `yaml:"on" json:"on"`       // agents, by a pattern of path.Match; all by default
	Groups  []string   `yaml:"groups" json:"groups"`
	Contest []string   `yaml:"contest" json:"contest"` // groups whose elections they enter, in addition to Groups
	Talk    actor.Talk `yaml:"talk" json:"talk"`
}

// The kinds of Fault.
const (
	Stop    = "stop"    // the node stops gracefully
	Kill    = "kill"    // its process is killed
	Suspend = "suspend" // its process is frozen, like a sleeping laptop
	Pause   = "pause"   // its application stops receiving
)

// Fault is a failure to inject into nodes.
type Fault struct {
	At    time.Duration `yaml:"at" json:"at"`       // after the start of Duration
	Every time.Duration `yaml:"every" json:"every"` // repeat interval, until Duration ends; once by default
	Do    string        `yaml:"do" json:"do"`
	Nodes string        `yaml:"nodes" json:"nodes"` // names, by a pattern of path.Match; all by default
	Pick  int           `yaml:"pick" json:"pick"`   // number of nodes, chosen at random; all by default
	For   time.Duration `yaml:"for" json:"for"`     // time until it is undone; the end of Duration by default
	As    string        `yaml:"as" json:"as"`       // ID of a restarted node: same (default) or new
}

// The values of Fault.As.
const (
	Same = "same"
	New  = "new"
)

// Expect contains the expected results, in addition to the mesh guarantees. Zero fields are not
// checked.
type Expect struct {
	Discovery time.Duration `yaml:"discovery" json:"discovery"` // longest time from a node's start to any ENTER
	Detection time.Duration `yaml:"detection" json:"detection"` // longest time from a node's end to any EXIT
	Lost      *int          `yaml:"lost" json:"lost"`           // largest number of messages reported lost by EXIT
	Delivered int           `yaml:"delivered" json:"delivered"` // smallest number of delivered messages
}
