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

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/mismatch"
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

// company follows whether a node has peers.
type company struct {
	mu       sync.Mutex
	peers    int
	lastExit time.Time // zero if no peer has left
}

func (c *company) observe(ev *zyre.Event) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch ev.Kind {
	case zyre.Enter:
		c.peers++
	case zyre.Exit:
		c.peers--
		c.lastExit = time.Now()
	}
}

// state reports whether the node is alone, and since when. The time is zero if it has always been.
func (c *company) state() (alone bool, since time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.peers == 0, c.lastExit
}

// ExplainSolitude tells the user once if node has no peers because its security does not fit that
// of the nodes around it. It does so after a few seconds alone, or in stop if the node has never
// met a peer. The hint goes to ShowHint, or to w.
func (f *MeshFlags) ExplainSolitude(node *zyre.Node, w io.Writer) (stop func()) {
	var c company
	unobserve := node.Observe(zyre.Observer{Event: c.observe, Present: true})
	hint := func() []string {
		alone, since := c.state()
		if !alone {
			return nil
		}
		report := node.Diagnose()
		if !since.IsZero() {
			counted := time.Since(since) - farewellTime
			report.Troubles = slices.DeleteFunc(report.Troubles, func(t zyre.Trouble) bool { return report.Time.Sub(t.Last) > counted })
		}
		return solitudeHint(report.Troubles, mismatch.SetupOf(access.Of(node), f.security.secret != ""))
	}
	show := f.ShowHint
	if show == nil {
		show = func(lines []string) { WriteHint(w, lines) }
	}
	ctx, cancel := context.WithCancel(context.Background())
	var watcher sync.WaitGroup
	var told []string
	watcher.Go(func() {
		if told = awaitHint(ctx, hint); told != nil {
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
func awaitHint(ctx context.Context, hint func() []string) []string {
	var earlier []string
	for Pause(ctx, aloneLook) == nil {
		lines := hint()
		if lines != nil && earlier != nil {
			return lines
		}
		earlier = lines
	}
	return nil
}

// solitudeHint returns a line for each way in which security keeps nodes away, or nil.
func solitudeHint(troubles []zyre.Trouble, setup mismatch.Setup) (lines []string) {
	explained := map[zyre.ID]bool{}
	for _, kind := range mismatch.Kinds {
		var hosts []string
		for _, t := range troubles {
			if explained[t.Peer] || setup.OfTrouble(t.Text, t.Info) != kind {
				continue
			}
			explained[t.Peer] = !t.Peer.IsZero()
			hosts = append(hosts, hostIn(t.Info))
		}
		if len(hosts) > 0 {
			lines = append(lines, fmt.Sprintf("found %s, but %s. %s", nodesAt(hosts), setup.Reason(kind), setup.Advice(kind)))
		}
	}
	return lines
}

// hostIn returns the host of the address that the details of a trouble begin with.
func hostIn(info string) string {
	address, _, _ := strings.Cut(strings.TrimPrefix(info, "tcp://"), ": ")
	if host, _, err := net.SplitHostPort(address); err == nil {
		return host
	}
	return address
}

// nodesAt describes nodes by the host of each.
func nodesAt(hosts []string) string {
	nodes := "a node"
	if len(hosts) > 1 {
		nodes = "nodes"
	}
	slices.Sort(hosts)
	hosts = slices.Compact(hosts)
	if len(hosts) > maxHosts {
		hosts = append(hosts[:maxHosts], "and elsewhere")
	}
	return nodes + " at " + Escape(strings.Join(hosts, ", "))
}
