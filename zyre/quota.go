package zyre

// quota limits the concurrent work that peers request from this node, in total and per peer. The
// zero value is ready. It is not safe for concurrent use.
type quota struct {
	total  int
	byPeer map[ID]int
}

// take counts one more for peer. It reports false, and counts nothing, if that exceeds a limit.
func (q *quota) take(peer ID, limit, limitPerPeer int) bool {
	if q.total >= limit || q.byPeer[peer] >= limitPerPeer {
		return false
	}
	if q.byPeer == nil {
		q.byPeer = map[ID]int{}
	}
	q.total++
	q.byPeer[peer]++
	return true
}

// release undoes a successful take.
func (q *quota) release(peer ID) {
	q.total--
	q.byPeer[peer]--
	if q.byPeer[peer] == 0 {
		delete(q.byPeer, peer)
	}
}
