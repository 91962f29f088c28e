package engine

import (
	"encoding/binary"
	"errors"
	"slices"
	"strconv"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// A client that sends X-RESULTS can report what it has stored. A server that wants to know adds the header
// "result" to each file, with a number for its version. The client returns these numbers in X-STORED, and
// adds the cause to its reports of failures. The server passes all this on as facts: see package verdict.

func (s *Server) isObserved() bool { return s.tree.options.Observe != nil }

// observe passes on a fact about a client.
func (s *Server) observe(c *client, fact verdict.Fact) {
	if !s.isObserved() {
		return
	}
	fact.Conn.Link = uint64(c.link)
	fact.Client = c.clientName
	fact.Key = c.key
	fact.Remote = c.remote
	s.tree.options.Observe(fact)
}

func (f *file) fact(kind verdict.Kind) verdict.Fact {
	return verdict.Fact{Kind: kind, Path: f.entry.Path, Revision: f.rev, SHA256: f.entry.SHA256}
}

// observe passes on the new state of a file.
func (t *tree) observe(f *file) {
	switch {
	case t.options.Observe == nil:
	case f.entry.Deleted:
		t.options.Observe(f.fact(verdict.Withdrawn))
	default:
		t.options.Observe(f.fact(verdict.Published))
	}
}

// observeActivity passes on that a connection has become busy or idle.
func (s *Server) observeActivity(c *client) {
	switch {
	case !s.isObserved():
	case c.isBusy && !s.behind(c):
		c.isBusy = false
		if c.minCredit == 0 { // A C client answers no HUGZ, so this is all that can be known.
			s.observe(c, verdict.Fact{Kind: verdict.Acknowledged})
		}
		s.observe(c, verdict.Fact{Kind: verdict.Idle})
	case !c.isBusy && s.hasWork(c) && s.isOwedFiles(c): // The answer to a heartbeat is not work.
		c.isBusy = true
		s.observe(c, verdict.Fact{Kind: verdict.Busy})
	}
}

// requestResult asks a client to report on a version of a file, if it can.
func (c *client) requestResult(h *wire.Hash, rev uint64) {
	if c.reports {
		h.Add(headerResult, strconv.FormatUint(rev, 10))
	}
}

// readStored handles the records of X-STORED, up to the first malformed one.
func (s *Server) readStored(c *client, records []byte) {
	for len(records) >= storedRecordBytes {
		rev, length := binary.BigEndian.Uint64(records), int(binary.BigEndian.Uint16(records[8:]))
		records = records[storedRecordBytes:]
		if length > len(records) {
			return
		}
		path := string(records[:length])
		if path == c.confirm.last.Path {
			c.confirm.last = Entry{} // It has not failed, even if the client leaves without answering HUGZ.
		}
		s.observe(c, verdict.Fact{Kind: verdict.Stored, Path: path, Revision: rev})
		records = records[length:]
	}
}

// observeFailure passes on a client's report that it has not stored a file, and returns the event's error.
func (s *Server) observeFailure(c *client, f *file, report *wire.Msg) error {
	fact := f.fact(verdict.Failed)
	if _, isDeclined := report.Options.Get(optionDeclined); isDeclined {
		fact.Kind = verdict.Declined
	}
	cause, _ := report.Options.Get(optionCause)
	fact.Reason = string(cause[:min(len(cause), maxCause)])
	s.observe(c, fact)
	if fact.Reason == "" {
		return errors.New(reasonNotStored)
	}
	return errtext.Received(reasonNotStored+": "+fact.Reason, ErrContent)
}

// isReplaced reports whether the node of a client has connected again.
func (s *Server) isReplaced(c *client) bool {
	return s.isObserved() && c.clientName != "" && slices.ContainsFunc(s.clients, func(other *client) bool {
		return other.link > c.link && other.clientName == c.clientName && other.key == c.key
	})
}
