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

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/diagnosis/mismatch"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// aloneLook is the time between two looks of a node that is alone. Two in a row must find a
	// reason, so that a peer that is just learning of this node causes no hint.
	aloneLook = 1500 * time.Millisecond
	// farewellTime is how long after the last peer's exit refusals do not count. The nodes of an
	// invitation end a moment after that of the owner.
	farewellTime = 2 * time.Second
	// maxHosts is how many hosts a hint names.
	maxHosts = 3
)

// company follows whether a node has peers. With a roster, other nodes of its own member are no
// company: they still meet when all other members refuse them.
type company struct {
	node *zyre.Node
	exit chan struct{} // holds a token after a peer has left

	mu       sync.Mutex
	others   int
	siblings map[zyre.ID]bool
	lastExit time.Time // zero if no peer has left
}

func (c *company) observe(ev *zyre.Event) {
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
		select {
		case c.exit <- struct{}{}:
		default:
		}
	}
}

// awaitSolitude waits while the node has company, or until ctx ends.
func (c *company) awaitSolitude(ctx context.Context) {
	for ctx.Err() == nil {
		if news, _ := c.state(); news != nil {
			return
		}
		select {
		case <-c.exit:
		case <-ctx.Done():
		}
	}
}

// state returns the kinds of mismatch that the user should learn of at present, and the time of
// the last exit.
func (c *company) state() (news []mismatch.Kind, lastExit time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.others > 0:
		return nil, c.lastExit
	case len(c.siblings) > 0: // The mesh may work, and have no other member yet.
		return []mismatch.Kind{mismatch.Refused}, c.lastExit
	}
	return mismatch.Kinds, c.lastExit
}

// ExplainSolitude tells the user once if node has no peers because its security does not fit that
// of the nodes around it. It does so after a few seconds alone, or in stop if the node has never
// met a peer. The hint goes to ShowHint, or to w.
func (f *MeshFlags) ExplainSolitude(node *zyre.Node, w io.Writer) (stop func()) {
	c := company{node: node, exit: make(chan struct{}, 1), siblings: map[zyre.ID]bool{}}
	unobserve := node.Observe(zyre.Observer{Event: c.observe, Present: true})
	hint := func() []string {
		news, since := c.state()
		if news == nil {
			return nil
		}
		report := node.Diagnose()
		if !since.IsZero() {
			counted := time.Since(since) - farewellTime
			report.Troubles = slices.DeleteFunc(report.Troubles, func(t zyre.Trouble) bool { return report.Time.Sub(t.Last) > counted })
		}
		return solitudeHint(report.Troubles, news, mismatch.SetupOf(hooks.Guard(node), f.security.secret != ""))
	}
	show := f.ShowHint
	if show == nil {
		show = func(lines []string) { WriteHint(w, lines) }
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	var told []string
	watcher.Go(func() {
		if told = c.awaitHint(ctx, hint); told != nil {
			show(told)
		}
	})
	return func() {
		defer unobserve()
		cancel()
		watcher.Wait()
		if _, since := c.state(); told != nil || !since.IsZero() {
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

// awaitHint returns the second of two hints in a row, or nil when ctx ends.
func (c *company) awaitHint(ctx context.Context, hint func() []string) []string {
	var earlier []string
	for lifecycle.Pause(ctx, aloneLook) == nil {
		lines := hint()
		if lines != nil && earlier != nil {
			return lines
		}
		earlier = lines
		c.awaitSolitude(ctx)
	}
	return nil
}

// solitudeHint returns a line for each kind in news that keeps nodes away, or nil.
func solitudeHint(troubles []zyre.Trouble, news []mismatch.Kind, setup mismatch.Setup) (lines []string) {
	explained := map[zyre.ID]bool{}
	for _, kind := range mismatch.Kinds {
		addresses := map[string]bool{}
		for _, t := range troubles {
			if explained[t.Peer] || setup.OfTrouble(t.Text, t.Info) != kind {
				continue
			}
			explained[t.Peer] = !t.Peer.IsZero()
			address, _, _ := strings.Cut(strings.TrimPrefix(t.Info, "tcp://"), ": ")
			addresses[address] = true
		}
		if len(addresses) > 0 && slices.Contains(news, kind) {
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
