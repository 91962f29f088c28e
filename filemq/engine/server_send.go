package engine

import (
	"cmp"
	"io"
	"slices"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// outgoingFile is the file that is being sent to a client.
type outgoingFile struct {
	entry   Entry
	rev     uint64 // file.rev of entry
	from    int64  // offset at which this transfer began
	at      int64  // number of bytes sent
	started bool   // its first CHEEZBURGER was sent
	dropped bool   // the client has reported that it does not store it
	tries   int    // number of failed tries
}

// retry is a file that could not be read, or that a client could not get in pieces.
type retry struct {
	at    mono.Time
	path  string
	rev   uint64
	tries int
}

// sendMore sends as much as the credit and the queue allow. As in C, not even deletions and end
// markers are sent without credit. Credit for less than a full chunk is used too.
func (s *Server) sendMore(now mono.Time, c *client, fx *Effects) {
	defer s.observeActivity(c)
	defer s.requestConfirmation(c, fx)
	for c.ready && c.credit > 0 && !c.loading && s.hasQueueRoom(c) {
		if c.cur == nil && !s.nextFile(now, c, fx) {
			return
		}
		cur := c.cur
		if cur == nil {
			continue // nextFile has sent a deletion, or modes
		}
		left := cur.entry.Size - cur.at
		if left == 0 {
			s.finish(c, fx)
			continue
		}
		n := s.chunk(c, left)
		if n == 0 {
			return
		}
		c.loading = true
		fx.Loads = append(fx.Loads, Load{Link: c.link, Entry: cur.entry, Offset: cur.at, N: n, Pack: c.zstd})
	}
}

// loaded handles bytes that were read from a file.
func (s *Server) loaded(now mono.Time, in *Loaded, fx *Effects) {
	c := s.client(in.Link)
	if c == nil || !c.loading {
		return
	}
	c.loading = false
	cur := c.cur
	switch {
	case c.digesting.Path != "":
		s.digested(now, c, in.Data)
	case cur == nil: // the client was reset meanwhile
	case in.Err != nil || len(in.Data) == 0:
		s.abort(now, c, cmp.Or(in.Err, io.ErrUnexpectedEOF), fx)
	default:
		if left := cur.entry.Size - cur.at; int64(len(in.Data)) > left {
			in.Data = in.Data[:left]
			in.Packed = nil
		}
		s.sendChunk(c, chunkOf(c, in), fx)
		c.credit -= min(c.credit, uint64(len(in.Data)))
		cur.at += int64(len(in.Data))
		s.stats.SentBytes += uint64(len(in.Data))
		c.isBusy = true
		s.observe(c, verdict.Fact{Kind: verdict.Busy})
		c.emit(Event{Kind: Progress, Path: cur.entry.Path, Entry: cur.entry, Offset: cur.at}, fx)
	}
	s.sendMore(now, c, fx)
}

// sendChunk sends a CHEEZBURGER of the current file.
func (s *Server) sendChunk(c *client, m wire.Msg, fx *Effects) {
	m.Kind = wire.CHEEZBURGER
	m.Op = wire.Create
	m.Name = c.cur.entry.Path
	m.Sequence = c.sequence
	if !c.cur.started {
		own := m.Headers
		m.Headers = c.headersOf(&c.cur.entry)
		c.requestResult(&m.Headers, c.cur.rev)
		for name, value := range own.All() {
			m.Headers.Add(string(name), string(value))
		}
		c.cur.started = true
	}
	c.sequence++
	s.send(c, m, fx)
}

// finish ends a file: C clients wait for a chunk without content.
func (s *Server) finish(c *client, fx *Effects) {
	cur := c.cur
	s.sendChunk(c, wire.Msg{Offset: uint64(cur.at), EOF: true}, fx)
	fx.Loads = append(fx.Loads, Load{Link: c.link, Entry: cur.entry})
	if !cur.dropped {
		s.stats.Sent++
		if !c.reports {
			s.observe(c, verdict.Fact{Kind: verdict.Sent, Path: cur.entry.Path, Revision: cur.rev})
		}
		c.confirm.last = cur.entry
		c.confirm.due = c.minCredit > 0
		c.emit(Event{Kind: Sent, Path: cur.entry.Path, Entry: cur.entry, Offset: cur.from}, fx)
	}
	c.cur = nil
}

// abort stops a file that cannot be read as announced. Usually, it has changed, and the
// store will report that soon.
func (s *Server) abort(now mono.Time, c *client, why error, fx *Effects) {
	cur := c.cur
	if cur.started {
		end := wire.Msg{Offset: uint64(cur.at), EOF: true}
		end.Headers.Add(headerAbort, "1")
		s.sendChunk(c, end, fx)
	}
	fx.Loads = append(fx.Loads, Load{Link: c.link, Entry: cur.entry})
	c.emit(Event{Kind: Failed, Path: cur.entry.Path, Entry: cur.entry, Offset: cur.at, Err: why}, fx)
	c.cur = nil
	f := s.tree.byPath[cur.entry.Path]
	if f == nil || !f.entry.SameContent(&cur.entry) || cur.tries >= maxRetries || len(c.retries) >= maxRetryFiles {
		s.observe(c, verdict.Fact{Kind: verdict.Failed, Path: cur.entry.Path, Revision: cur.rev, Reason: "the publisher cannot read it: " + why.Error()})
		return
	}
	c.addRetry(retry{at: now.Add(retryBackoff.After(cur.tries)), path: f.entry.Path, rev: f.rev, tries: cur.tries + 1})
	s.wake(c.retries[0].at)
}

// addRetry adds a retry, in the order of their times.
func (c *client) addRetry(r retry) {
	i := 0
	for i < len(c.retries) && c.retries[i].at <= r.at {
		i++
	}
	c.retries = order.Insert(c.retries, i, r)
}

// nextFile starts the next file, or sends a deletion. It reports false if there is
// nothing to send.
func (s *Server) nextFile(now mono.Time, c *client, fx *Effects) bool {
	for len(c.retries) > 0 && now >= c.retries[0].at {
		r := c.retries[0]
		c.retries = c.retries[1:]
		if f := s.tree.byPath[r.path]; f != nil && f.rev == r.rev {
			c.cur = &outgoingFile{entry: f.entry, rev: f.rev, tries: r.tries}
			s.observe(c, f.fact(verdict.Offered))
			return true
		}
	}
	for i := 0; i < len(c.subs); {
		switch sub := c.subs[i]; {
		case s.advance(now, c, sub, fx):
			return true
		case sub.until != forever && !sub.isWithheld:
			s.forgetCache(sub)
			c.subs = slices.Delete(c.subs, i, i+1)
		default:
			i++
		}
	}
	return s.nextReleased(now, c, fx)
}

// advance reads the log up to the next change that the client needs.
func (s *Server) advance(now mono.Time, c *client, sub *sub, fx *Effects) bool {
	sub.isWithheld = false
	for i := s.tree.after(sub.position); i < len(s.tree.log); i++ {
		l := &s.tree.log[i]
		if l.rev > sub.until {
			break
		}
		if l.isModes {
			if isSent := s.advanceModes(c, sub, l, fx); isSent || sub.isWithheld {
				return isSent
			}
			continue
		}
		if !l.superseded() && s.needsDigest(now, sub, l.file) {
			c.loading = true
			c.digesting = l.file.entry
			fx.Loads = append(fx.Loads, Load{Link: c.link, Entry: l.file.entry, N: len(SHA1{}), Digest: true})
			return true
		}
		isWanted := false
		if !l.superseded() {
			_, isWanted = Below(l.file.entry.Path, sub.path)
		}
		if isWanted && s.withholdsFrom(now, c, sub, l.file) {
			sub.isWithheld = true
			return false
		}
		sub.position = l.rev
		if isWanted && s.offer(now, c, sub, l.file, fx) {
			return true
		}
	}
	sub.position = max(sub.position, min(s.tree.rev, sub.until))
	if now >= sub.cacheExpires {
		s.forgetCache(sub)
	}
	return false
}

// needsDigest reports whether a client has sent the SHA-1 of a file for which the source knows only
// the SHA-256.
func (s *Server) needsDigest(now mono.Time, sub *sub, f *file) bool {
	e := &f.entry
	_, isCached := sub.cache[e.Path]
	isCacheValid := f.rev <= sub.cacheUntil || now < sub.cacheExpires
	return isCached && !e.Deleted && e.SHA1.IsZero() && !e.SHA256.IsZero() && isCacheValid
}

// digested handles the computed SHA-1 of a file. Without one, the file is sent regardless of the
// client's cache.
func (s *Server) digested(now mono.Time, c *client, sha1 []byte) {
	f := s.tree.byPath[c.digesting.Path]
	if f != nil && f.entry.SameContent(&c.digesting) {
		copy(f.entry.SHA1[:], sha1)
		for i := 0; i < len(c.subs) && f.entry.SHA1.IsZero(); i++ {
			s.takeCached(now, c.subs[i], f)
		}
	}
	c.digesting = Entry{}
}

// has reports whether the subscriber has listed this version of a file.
func (sub *sub) has(now mono.Time, f *file) bool {
	e := &f.entry
	isCacheValid := f.rev <= sub.cacheUntil || now < sub.cacheExpires
	isCached := !e.SHA1.IsZero() && sub.cache[e.Path] == e.SHA1
	held := sub.held[e.Path]
	isHeld := held.complete && !e.SHA256.IsZero() && held.sha256 == e.SHA256
	return isCacheValid && (isCached || isHeld)
}

// offer starts to send a file to a subscriber. It reports false if the subscriber needs
// nothing.
func (s *Server) offer(now mono.Time, c *client, sub *sub, f *file, fx *Effects) bool {
	e := &f.entry
	getting := c.inPieces[e.Path]
	delete(c.inPieces, e.Path)
	hasFile := sub.has(now, f)
	sha1, held := s.takeCached(now, sub, f)
	if s.refuses(c, e) {
		s.noteRefusal(c, f, fx)
		return false
	}
	if e.Deleted {
		neverHadIt := f.rev <= sub.cacheUntil && sha1.IsZero() && !held.complete
		return !neverHadIt && s.sendDeletion(c, f, fx)
	}
	same := !held.sha256.IsZero() && held.sha256 == e.SHA256
	if hasFile {
		s.stats.Skipped++
		s.observe(c, f.fact(verdict.Listed))
		return s.sendModes(c, e, fx)
	}
	if s.setAside(c, f) {
		return false
	}
	c.isBusy = true
	s.observe(c, f.fact(verdict.Offered))
	hasOld := f.replaced || !sha1.IsZero() || held.complete
	// A new version cancels the download of the previous one, so a file that keeps changing would
	// never arrive in pieces.
	isOvertaken := !getting.IsZero() && getting != e.SHA256
	if s.inPieces(sub, e, hasOld && !isOvertaken) {
		if getting == e.SHA256 {
			c.inPieces[e.Path] = getting
			return false
		}
		s.announcePieces(c, f, fx)
		return true
	}
	c.cur = &outgoingFile{entry: *e, rev: f.rev}
	if same && held.bytes <= e.Size {
		c.cur.from = held.bytes
		c.cur.at = held.bytes
		s.stats.Resumed += uint64(held.bytes)
	}
	return true
}

// sendDeletion reports false if the server sends no deletions, or defers this one.
func (s *Server) sendDeletion(c *client, f *file, fx *Effects) (isSent bool) {
	e := &f.entry
	if s.tree.options.KeepsCopies || s.setAside(c, f) {
		return false
	}
	s.send(c, wire.Msg{Kind: wire.CHEEZBURGER, Sequence: c.sequence, Op: wire.Delete, Name: e.Path}, fx)
	c.sequence++
	c.emit(Event{Kind: Sent, Path: e.Path, Entry: *e}, fx)
	return true
}
