package story

import (
	"slices"
	"time"
)

// retire forgets nodes that are not expected to return.
func (s *Story) retire() {
	for _, n := range slices.Clone(s.order) {
		gone := time.Duration(s.now - n.since)
		lostSight := n.state == Unknown && n.known != 0
		if lostSight && (s.replaced(n) || s.now-s.started > int64(shortLivedRetention)) {
			s.forget(n)
			continue
		}
		if (n.state == Missing || n.state == Left) && s.replaced(n) || n.state == Missing && gone > Expected || n.state == Left && (gone > Expected || n.name == "" || gone > shortLivedRetention && n.since-n.connectedAt < int64(shortLivedLimit)) {
			s.forget(n)
		}
	}
}

// replaced reports whether a departed node's program has restarted with another ID, which is
// assumed if the new node has the same name and host. Collectors need only have the same host.
func (s *Story) replaced(old *node) bool {
	for _, n := range s.order {
		if n.state != Connected || n.replaces || n.first <= max(old.connectedAt, old.last) || !isSameProgram(n, old) {
			continue
		}
		n.replaces = true
		if row := n.rowOfState; row != nil && row.Kind == Came && len(row.Nodes) == 1 {
			row.Kind = CameBack
			row.Lasting = time.Duration(max(n.connectedAt-old.since, 0))
		}
		return true
	}
	return false
}

// isSameProgram reports whether two nodes look like two runs of one program.
func isSameProgram(n, old *node) bool {
	sameHost := hostOf(n.endpoint) == hostOf(old.endpoint)
	if n.collector && old.collector {
		return sameHost || n.endpoint == "" // no peer has reported the address of the new one
	}
	return sameHost && n.name == old.name
}
