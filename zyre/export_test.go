package zyre

// PauseNextCaller makes the next goroutine that does deferred work sleep for a millisecond afterwards,
// as if the system had preempted it during a write.
func PauseNextCaller(n *Node) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.mu.deferred.pause = pauseForReader
}
