package content

import "github.com/zyremesh/go-zyre/filemq"

// Stats counts what became of the published files.
type Stats struct {
	Files   int // published files
	Clients int // connected clients
	Behind  int // clients that have not received everything yet
	// Sent is how often a file was sent completely. Had is how often it was not sent
	// because the receiver had it.
	Sent, Had uint64
	// SentBytes counts bytes of files that this node sent, as they are before compression.
	// HadBytes counts bytes that receivers already had, also in an old version, and SharedBytes
	// bytes that receivers got from each other.
	SentBytes, HadBytes, SharedBytes uint64
	// PassedBytes counts bytes that this node sent of files that other nodes publish.
	PassedBytes uint64
}

// Stats returns the counters. A receiver that is no longer behind may still be writing a
// small file.
func (c *Content) Stats() Stats {
	c.mu.Lock()
	servers := []*filemq.Server{c.server, c.groups}
	c.mu.Unlock()
	var st Stats
	for _, s := range servers {
		if s == nil {
			continue
		}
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
