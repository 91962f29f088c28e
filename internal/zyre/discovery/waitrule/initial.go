package waitrule

import (
	"context"
	"strconv"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
)

// Initial is the wait of Node.WaitDiscovery: that of a command that addresses all nodes. It is safe for
// concurrent use.
type Initial struct {
	once     sync.Once
	turn     chan struct{} // has a value while a caller runs wait
	finished chan struct{} // closed when missing is set
	wait     Wait[Node]
	ranAt    time.Time // when wait last returned; zero before the first call
	missing  string
}

// Run continues the wait, and returns a list of the nodes that have neither entered nor refused, or "". The
// error is that of node.WaitFor.
func (d *Initial) Run(ctx context.Context, node Node) (missing string, err error) {
	d.once.Do(func() {
		d.turn = make(chan struct{}, 1)
		d.finished = make(chan struct{})
	})
	if !clock.IsClosed(d.finished) {
		select {
		case d.turn <- struct{}{}:
			defer func() { <-d.turn }()
		case <-ctx.Done():
			return "", ctx.Err()
		}
	}
	for !clock.IsClosed(d.finished) {
		if time.Since(d.ranAt) > maxOvertime { // After a long pause, the pending nodes may be new ones.
			d.begin(node)
		}
		if err := d.wait.Run(ctx); err != nil {
			return "", err
		}
		d.ranAt = time.Now()
		missing := listMissing(hooks.Of(node).Discovery(false).Pending)
		// A closed node has no pending nodes either.
		if err := node.WaitFor(ctx, func() bool { return true }); err != nil {
			return "", err
		}
		// Before the deadline, a missing node has only just appeared, and the wait resumes.
		if missing == "" || !time.Now().Before(d.wait.deadlines(nil).last) {
			d.missing = missing
			close(d.finished)
		}
	}
	return d.missing, nil
}

func (d *Initial) begin(node Node) {
	hasPeers := func() bool { return hooks.Of(node).PeerCount() > 0 }
	d.wait = Wait[Node]{Node: node, Time: lostBeaconsTime, Scope: All, IsHere: hasPeers, isInitial: true}
	start := StartOf(node)
	settleTime := d.wait.Time + leaves.ConnectTime(hooks.Of(node).LongestRTT())
	if uptime := time.Since(start); uptime > settleTime && !hooks.Of(node).IsConnecting() {
		d.wait.Since = start // The node has listened already.
		d.wait.Time = uptime
	}
}

// listMissing omits an unidentified connection, which may be a port scan, and a remembered address, because
// members are often offline.
func listMissing(pending []hooks.Pending) string {
	var labels []string
	for _, p := range pending {
		if !p.HasRefused && p.Kind != hooks.PendingHandshake && !p.IsRemembered() {
			quoted := strconv.Quote(Label(&p)) // It escapes control characters.
			labels = append(labels, quoted[1:len(quoted)-1])
		}
	}
	return ListNodes(labels)
}
