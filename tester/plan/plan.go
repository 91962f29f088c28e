// Package plan is part of tester: it reads the plan of a distributed test. A plan says which nodes
// run on which agents, how their applications talk, which faults happen when, and what is expected.
// It is a page of YAML:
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
// docs/reference/testing.md describes every field. A plan cannot name a program to run or a file to
// read.
package plan

import (
	"time"

	"github.com/zyremesh/go-zyre/tester/actor"
)

// Plan is a distributed test.
type Plan struct {
	Name     string        `yaml:"name" json:"name"`
	Seed     uint64        `yaml:"seed" json:"seed"`         // seed of random choices; 1 by default
	Agents   int           `yaml:"agents" json:"agents"`     // number that must be there before it starts; 1 by default
	Duration time.Duration `yaml:"duration" json:"duration"` // time with faults, from the start of the last node
	Settle   time.Duration `yaml:"settle" json:"settle"`     // time after it in which all must meet again; 10 s by default
	Mesh     Mesh          `yaml:"mesh" json:"mesh"`
	Nodes    []Nodes       `yaml:"nodes" json:"nodes"`
	Faults   []Fault       `yaml:"faults" json:"faults"`
	Expect   Expect        `yaml:"expect" json:"expect"`
}

// Mesh has the settings of all nodes under test. Fields that are zero have the defaults
// of zyre.Config, except Port.
type Mesh struct {
	Port     int           `yaml:"port" json:"port"` // of beacons; 15670 by default, which is not that of the agents
	Interval time.Duration `yaml:"interval" json:"interval"`
	Evasive  time.Duration `yaml:"evasive" json:"evasive"`
	Expired  time.Duration `yaml:"expired" json:"expired"`
}

// Nodes describes nodes of one kind. Those of kind cook on the agent lab are cook-1@lab,
// cook-2@lab and so on.
type Nodes struct {
	Name    string     `yaml:"name" json:"name"`
	Count   int        `yaml:"count" json:"count"` // on each agent; 1 by default
	On      string     `yaml:"on" json:"on"`       // agents, by a pattern of path.Match; all by default
	Groups  []string   `yaml:"groups" json:"groups"`
	Contest []string   `yaml:"contest" json:"contest"` // groups they want to lead, in addition to Groups
	Talk    actor.Talk `yaml:"talk" json:"talk"`
}

// The kinds of Fault.
const (
	Stop    = "stop"    // the node says goodbye
	Kill    = "kill"    // its process is killed
	Suspend = "suspend" // its process is stopped, like a laptop that sleeps
	Pause   = "pause"   // its application receives nothing
)

// Fault is something that happens to nodes.
type Fault struct {
	At    time.Duration `yaml:"at" json:"at"`       // after the start of Duration
	Every time.Duration `yaml:"every" json:"every"` // time until it happens again, until Duration ends; once by default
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

// Expect has the expected results, in addition to all promises. Fields that are zero are
// not checked.
type Expect struct {
	Discovery time.Duration `yaml:"discovery" json:"discovery"` // longest time from a node's start to any ENTER
	Detection time.Duration `yaml:"detection" json:"detection"` // longest time from a node's end to any EXIT
	Lost      *int          `yaml:"lost" json:"lost"`           // largest number of messages reported lost by EXIT
	Delivered int           `yaml:"delivered" json:"delivered"` // smallest number of delivered messages
}
