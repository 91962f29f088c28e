package remote

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"reflect"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/plan"
)

// The limits of an agent.
const (
	// MinToken is the minimum token length, in bytes, with which an agent serves other hosts.
	MinToken = 16
	// MaxNodes is the maximum number of nodes that an agent starts in one run.
	MaxNodes = 1000
	// MaxProcesses is the maximum number of nodes that run in their own process.
	MaxProcesses = plan.MaxNodes

	maxRequests    = 4 * MaxNodes // in progress
	maxControllers = 1 << 16      // remembered against replays
)

// isWeak reports whether a token is too short to prevent unauthorized access.
func isWeak(token string) bool { return len(textfile.Passphrase(token)) < MinToken }

// confine keeps an agent with a weak token, and its nodes, on loopback. Requests only arrive
// where its node listens.
func (cfg *AgentConfig) confine() error {
	if !isWeak(cfg.Token) {
		return nil
	}
	advice := fmt.Sprintf("to serve other hosts, set a token of at least %d bytes", MinToken)
	if host, _, err := net.SplitHostPort(cfg.Node.Listen); err == nil && host != "" && host != "*" && !isLoopback(host) {
		return fmt.Errorf("remote: this agent is not allowed to listen on %s: %s", cfg.Node.Listen, advice)
	}
	if !slices.Contains([]string{"lo", "127.0.0.1", "::1"}, cfg.Node.Interface) {
		cfg.Node.Interface = "lo"
		cfg.Logger.Warn("this agent serves loopback only: " + advice)
	}
	return nil
}

func isLoopback(host string) bool {
	if host == "localhost" {
		return true
	}
	addr, err := netip.ParseAddr(host)
	return err == nil && addr.IsLoopback()
}

// checkSpec rejects settings that a plan cannot express, such as an address to dial. The node
// validates the remaining values when it starts.
func checkSpec(s *actor.Spec) error {
	if s == nil || s.Name == "" || len(s.Name) > 255 {
		return errors.New("remote: start requires a spec with a name of 1 to 255 bytes")
	}
	planned := actor.Spec{
		Name: s.Name, ID: s.ID, Life: s.Life, Mesh: s.Mesh, Groups: s.Groups, Contest: s.Contest,
		BeaconPort: s.BeaconPort, Interval: s.Interval, Evasive: s.Evasive, Expired: s.Expired, Seed: s.Seed, Talk: s.Talk,
	}
	if !reflect.DeepEqual(*s, planned) || s.BeaconPort < 0 {
		return fmt.Errorf("remote: node %q: an agent accepts only settings that a test plan can specify: the node must use beacons, and must not set an interface, address or peers", s.Name)
	}
	return nil
}

// roster counts the nodes of a run. A stopped node still counts.
type roster struct {
	nodes     map[string]*rosterNode
	processes int
}

type rosterNode struct {
	ownProcess bool // it has a process of its own
	starting   bool
}

// admit marks a node as starting, unless that would exceed a limit.
func (r *roster) admit(name string, ownProcess bool) (*rosterNode, error) {
	n := r.nodes[name]
	mayRestart := n != nil && !n.starting && n.ownProcess == ownProcess
	switch {
	case n != nil && !mayRestart:
		return nil, fmt.Errorf("remote: node %q already exists", name)
	case n != nil:
	case len(r.nodes) >= MaxNodes:
		return nil, fmt.Errorf("remote: an agent runs at most %d nodes: use more agents", MaxNodes)
	case ownProcess && r.processes >= MaxProcesses:
		return nil, fmt.Errorf("remote: an agent can kill or suspend at most %d nodes, because each needs its own process: use more agents", MaxProcesses)
	default:
		n = &rosterNode{ownProcess: ownProcess}
		r.nodes[name] = n
		if ownProcess {
			r.processes++
		}
	}
	n.starting = true
	return n, nil
}
