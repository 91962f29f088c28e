package content

// Stats contains statistics about the files that a node publishes.
type Stats struct {
	Files   int // published files
	Clients int // connected clients
	Behind  int // clients that have not received everything yet
	// Sent counts completed transfers. Had counts transfers that were skipped because the receiver
	// already had the file.
	Sent, Had uint64
	// SentBytes counts the file bytes that this node sent, before compression. HadBytes counts the bytes
	// that receivers already had, including those in an old version. SharedBytes counts the bytes that
	// receivers downloaded from each other.
	SentBytes, HadBytes, SharedBytes uint64
	// PassedBytes counts the bytes of other publishers' files that this node passed on to
	// other receivers.
	PassedBytes uint64
}

// Stats returns the current counters. A receiver that is no longer counted in [Stats.Behind]
// might still be writing a small file: see [Content.Flush].
func (c *Content) Stats() Stats {
	var st Stats
	for _, s := range c.servers() {
		is := s.Stats()
		st.Files += is.Files
		st.Clients += is.Clients
		st.Behind += is.Behind
		st.Sent += is.Sent
		st.Had += is.Skipped
		st.SentBytes += is.SentBytes
		st.HadBytes += is.Resumed
	}
	is := c.host.Stats()
	st.SentBytes += is.Sent
	st.HadBytes += is.Had
	st.SharedBytes = is.Arrived - min(is.Arrived, is.Sent)
	st.PassedBytes = is.Passed
	return st
}
