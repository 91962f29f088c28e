package cli

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/diagnosis"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// isolationCheckInterval is the interval between checks while a node has no peers. Two consecutive checks must find a
	// cause, so that a peer that is still discovering this node does not trigger a hint.
	isolationCheckInterval = 1500 * time.Millisecond
	// exitGracePeriod is how long refusals are ignored after the last peer exits. The nodes of an invitation stop
	// shortly after the owner's node.
	exitGracePeriod = 2 * time.Second
	// maxHosts limits how many hosts a hint lists.
	maxHosts = 3
)

// peerTracker tracks whether a node has peers. With a roster, other nodes of the same member do not count, because
// they connect even if all other members refuse them.
type peerTracker struct {
	node *zyre.Node
	exit chan struct{} // holds a token after a peer has left

	mu       sync.Mutex
	others   int
	siblings map[zyre.ID]bool
	lastExit time.Time // zero if no peer has left
}

func (c *peerTracker) observe(ev *zyre.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch guard := hooks.Guard(c.node); {
	case ev.Kind == zyre.Enter && guard.Policy().IsRoster() && guard.Key(ev.Peer) == guard.Self().Key:
		c.siblings[ev.Peer] = true
	case ev.Kind == zyre.Enter:
		c.others++
	case ev.Kind == zyre.Exit:
		if !c.siblings[ev.Peer] {
			c.others--
		}
		delete(c.siblings, ev.Peer)
		c.lastExit = time.Now()
		clock.Wake(c.exit)
	}
}

// awaitNoPeers waits until the node has no peers, or until ctx is done.
func (c *peerTracker) awaitNoPeers(ctx context.Context) {
	for ctx.Err() == nil {
		if reportable, _ := c.state(); reportable != nil {
			return
		}
		select {
		case <-c.exit:
		case <-ctx.Done():
		}
	}
}

// state returns the kinds of mismatch that should currently be reported, and the time of the last exit.
func (c *peerTracker) state() (reportable []diagnosis.Mismatch, lastExit time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.others > 0:
		return nil, c.lastExit
	case len(c.siblings) > 0: // The mesh may be working but have no other member yet.
		return []diagnosis.Mismatch{diagnosis.RefusedKey}, c.lastExit
	}
	return diagnosis.Mismatches, c.lastExit
}

// ReportMismatches prints a hint, once, if node has no peers because its security settings do not
// match those of nearby nodes. It does so after a few seconds without peers, or in stop if the node
// never connected to one. The hint goes to ShowHint, or to w.
func (f *MeshFlags) ReportMismatches(node *zyre.Node, w io.Writer) (stop func()) {
	c := peerTracker{node: node, exit: make(chan struct{}, 1), siblings: map[zyre.ID]bool{}}
	unobserve := node.Observe(zyre.Observer{Event: c.observe, Present: true})
	hint := func() []string {
		reportable, since := c.state()
		if reportable == nil {
			return nil
		}
		report := node.Diagnose()
		if !since.IsZero() {
			counted := time.Since(since) - exitGracePeriod
			report.Troubles = slices.DeleteFunc(report.Troubles, func(t zyre.Trouble) bool { return report.Time.Sub(t.Last) > counted })
		}
		return mismatchHint(report.Troubles, reportable, diagnosis.SetupOf(hooks.Guard(node), f.security.secret != ""))
	}
	show := f.ShowHint
	if show == nil {
		show = func(lines []string) { WriteHint(w, lines) }
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	var reported []string
	watcher.Go(func() {
		if reported = c.awaitHint(ctx, hint); reported != nil {
			show(reported)
		}
	})
	return func() {
		defer unobserve()
		cancel()
		watcher.Wait()
		if _, since := c.state(); reported != nil || !since.IsZero() {
			return
		}
		if lines := hint(); lines != nil {
			show(lines)
		}
	}
}

// WriteHint writes the lines of a hint to standard error.
func WriteHint(w io.Writer, lines []string) {
	for _, line := range lines {
		_, _ = fmt.Fprintf(w, "zyre: %s\n", line)
	}
}

// awaitHint returns a hint once two consecutive checks have produced one, or nil when ctx is done.
func (c *peerTracker) awaitHint(ctx context.Context, hint func() []string) []string {
	var earlier []string
	for clock.Sleep(ctx, isolationCheckInterval) == nil {
		lines := hint()
		if lines != nil && earlier != nil {
			return lines
		}
		earlier = lines
		c.awaitNoPeers(ctx)
	}
	return nil
}

// mismatchHint returns a line for each kind of mismatch in reportable that prevents nodes from connecting,
// or nil.
func mismatchHint(troubles []zyre.Trouble, reportable []diagnosis.Mismatch, setup diagnosis.Setup) (lines []string) {
	explained := map[zyre.ID]bool{}
	for _, kind := range diagnosis.Mismatches {
		addresses := map[string]bool{}
		for _, t := range troubles {
			if explained[t.Peer] || setup.OfTrouble(t.Text, t.Info) != kind {
				continue
			}
			explained[t.Peer] = !t.Peer.IsZero()
			address, _, _ := strings.Cut(strings.TrimPrefix(t.Info, "tcp://"), ": ")
			addresses[address] = true
		}
		if len(addresses) > 0 && slices.Contains(reportable, kind) {
			lines = append(lines, fmt.Sprintf("found %s, but %s. %s", nodesAt(addresses), setup.Reason(kind), setup.Advice(kind)))
		}
	}
	return lines
}

// nodesAt describes the nodes at these addresses by their hosts.
func nodesAt(addresses map[string]bool) string {
	nodes := "a node"
	if len(addresses) > 1 {
		nodes = "nodes"
	}
	var hosts []string
	for address := range addresses {
		if host, _, err := net.SplitHostPort(address); err == nil {
			address = host
		}
		hosts = append(hosts, address)
	}
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	if len(hosts) > maxHosts {
		hosts = append(hosts[:maxHosts], "and elsewhere")
	}
	return nodes + " at " + console.Escape(strings.Join(hosts, ", "))
}
