package story

import (
	"cmp"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// The reasons of an Exit that a Story distinguishes, besides a goodbye.
const (
	reasonRefused  = "refused"  // the peer's process has exited
	reasonReplaced = "replaced" // the peer began a new session, or another node has its endpoint
)

const (
	// silence is the default time without a response after which peers report a node as silent.
	silence = 6 * time.Second
	// maxMutualSilence is how long two running nodes may report each other as silent without an Exit.
	maxMutualSilence = 10 * time.Minute
)

// timeOf returns when c happened, which is earlier than the Story's time if c arrived late.
func (s *Story) timeOf(c *Change) int64 {
	if c.received != 0 && c.received < s.now-int64(reportDelay) {
		return s.now // The collector's clock may have been set back.
	}
	return min(c.At, s.now)
}

// isLost reports whether n has shown no sign of life since the reports that ended its last connection.
func (n *node) isLost() bool { return n.alive < n.lostAt }

// statusDue returns the time by which n reports again if it keeps running. Its statusInterval must be known.
func (n *node) statusDue() int64 { return n.last + n.statusInterval + int64(reportDelay) }

// hasJustReturned reports whether n has started, resumed or reconnected since peer lost it, and may still be connecting.
func (s *Story) hasJustReturned(n, peer *node) bool {
	returned := max(n.first, n.connectedAt, n.resumedAt)
	return peer.sees[n].began <= returned && s.now-returned <= int64(discoveryTime)
}

// reviewViews updates the views whose next report should have arrived by now.
func (s *Story) reviewViews() {
	for _, n := range s.order {
		for peer, v := range n.sees {
			switch {
			case v.state == Silent && s.hasRecoveredUnreported(n, peer):
				v.state = Connected
			case v.state == Quiet && s.now-v.at >= int64(expired):
				v.state = Connected // Otherwise, Silent would have followed.
			case v.state == Connected && v.reason == reasonReplaced && n.reportsEnters:
				s.unsettled = true
				if s.now-v.at <= int64(discoveryTime) {
					continue
				}
				v.state = Missing // No new session has followed.
			default:
				continue
			}
			n.sees[peer] = v
		}
	}
}

// hasRecoveredUnreported reports whether the log must lack the Heard that ended n's report of a silent peer,
// as it does if n reports only warnings. Time alone never ends that report, because timeouts can be set freely.
func (s *Story) hasRecoveredUnreported(n, peer *node) bool {
	v := n.sees[peer]
	timeout := expired
	if s.cannotReach(peer, n) {
		timeout = maxMutualSilence
	}
	isReporting := peer.last > v.at+int64(reportDelay) && s.now-peer.last <= int64(nextReport)
	return s.now-v.at >= int64(timeout) && (isReporting || peer.isResponding())
}

// vouch notes a sign of life of the lost peers that n sees, if n has been running for long enough to notice their
// absence. A node that has just resumed still sees the peers that have failed in the meantime.
func (s *Story) vouch(n *node) {
	noticed := n.last - int64(expired)
	if n.state != Connected || n.since > noticed {
		return
	}
	for peer, v := range n.sees {
		if v.state == Connected && v.reason == "" && peer.isLost() && !peer.hasExited && peer.lostAt <= noticed {
			peer.alive = noticed
			s.dirty = true
		}
	}
}

// hasStopped reports whether peer, which n cannot reach, is known not to be running on the other side of a partition.
func hasStopped(n, peer *node) bool {
	v := n.sees[peer]
	if v.reason == reasonRefused && peer.last <= v.at {
		return true
	}
	if peer.statusInterval == 0 {
		return false
	}
	due := peer.statusDue()
	// A running node reports its status at least until it has timed out its peers.
	stoppedLater := peer.sees[n].state == Silent && n.status.At > due+peer.statusInterval
	return v.began > due || stoppedLater
}

// lastHeard estimates when an unresponsive node last responded, which is never before it connected.
func lastHeard(n *node, old State, t tally) int64 {
	if old == Connected && t.refused {
		return n.since // Its connections worked until its process exited.
	}
	heard := n.since - int64(silence)
	if n.statusInterval > 0 { // Its peers may wait longer than by default.
		heard = min(heard, n.status.At+n.statusInterval)
	}
	return min(max(n.alive, n.connectedAt, heard), n.since)
}

// maxRemembered is the minimum number of nodes that a memory holds.
const maxRemembered = 5000

// A memory holds a value for each of the latest nodes that were put into it.
type memory[T comparable] struct{ recent, older map[zre.ID]T }

func (m *memory[T]) put(id zre.ID, value T) {
	if m.recent == nil || len(m.recent) == maxRemembered {
		m.older = m.recent
		m.recent = map[zre.ID]T{}
	}
	m.recent[id] = value
}

func (m *memory[T]) of(id zre.ID) T { return cmp.Or(m.recent[id], m.older[id]) }

func (m *memory[T]) remove(id zre.ID) {
	delete(m.recent, id)
	delete(m.older, id)
}

// staysRetired reports whether id was retired, and has shown no sign of life since. alive is the time of one, or 0.
func (s *Story) staysRetired(id zre.ID, alive int64) bool {
	lostAt := s.retired.of(id)
	return s.nodes[id] == nil && lostAt != 0 && alive <= lostAt
}
