package engine

import (
	"cmp"
	"slices"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// Server is the state of one server. See the package comment.
type Server struct {
	// Options is for package filemq, which may change it between inputs. Other drivers leave it zero.
	Options verdict.Options

	cfg     ServerConfig
	tree    tree
	reading []Entry   // files that are being hashed
	clients []*client // sorted by link
	next    mono.Time // the earliest deadline, or earlier
	stats   ServerStats
	shares  serverShares

	deferred map[Link]*deferrals
}

// ServerStats contains a server's cumulative counters and current state.
type ServerStats struct {
	Clients   int // clients that have sent OHAI
	Behind    int // clients that have not received everything yet
	Files     int
	Deletions int // remembered deletions

	Sent      uint64 // files that were sent completely
	SentBytes uint64 // bytes of content
	Skipped   uint64 // files that were not sent because they were in the client's cache
	Resumed   uint64 // bytes that were not sent because the client had a part of the file
	Malformed uint64 // dropped frames
	Refused   uint64 // messages answered with RTFM or SRSLY
}

// NewServer returns a server that publishes nothing yet.
func NewServer(cfg ServerConfig) *Server {
	s := &Server{cfg: cfg.withDefaults(), tree: tree{byPath: map[string]*file{}, dirs: map[string]*file{}}, next: mono.Never}
	s.tree.options = &s.Options
	s.deferred = map[Link]*deferrals{}
	return s
}

// Next returns the time at which the engine needs a Tick, unless another input arrives first.
func (s *Server) Next() mono.Time { return s.next }

// isOwedFiles reports whether c has yet to receive or confirm a file that it may have.
func (s *Server) isOwedFiles(c *client) bool {
	return c.ready && s.behind(c) && !s.withholds(c, &Entry{})
}

// Stats returns the counters.
func (s *Server) Stats() ServerStats {
	st := s.stats
	for _, c := range s.clients {
		st.Clients += int(bit(c.ready))
		st.Behind += int(bit(s.isOwedFiles(c)))
	}
	st.Files = s.tree.files
	st.Deletions = s.tree.live - s.tree.files
	return st
}

// behind reports whether any data for c is unsent or still in transit.
func (s *Server) behind(c *client) bool { return c.queued > 0 || s.hasWork(c) }

// hasWork is like behind, but ignores the queue.
func (s *Server) hasWork(c *client) bool {
	if c.greeting || c.listing != nil || c.confirm.pending() {
		return true
	}
	return c.cur != nil || c.loading || len(c.retries) > 0 || len(c.inPieces) > 0 ||
		slices.ContainsFunc(c.subs, func(sub *sub) bool { return !sub.isWithheld && sub.position < min(s.tree.rev, sub.until) })
}

func bit(b bool) uint8 {
	if b {
		return 1
	}
	return 0
}

// Step handles an input. It cannot fail.
func (s *Server) Step(now mono.Time, in Input, fx *Effects) {
	switch in := in.(type) {
	case *Accepted:
		s.accepted(now, in, fx)
	case *Lost:
		if c := s.client(in.Link); c != nil {
			s.remove(c, in.Why, fx)
		}
	case *Read:
		s.read(now, in, fx)
	case *Malformed:
		s.stats.Malformed += uint64(in.Frames)
		if c := s.client(in.Link); c != nil {
			fx.note("invalid messages dropped", c.name()+": "+in.What)
		}
	case *Wrote:
		if c := s.client(in.Link); c != nil {
			s.countQueued(c, -in.Bytes)
			c.lastHeard = now // the client accepts data, so it is alive
			s.sendMore(now, c, fx)
		}
	case *Loaded:
		s.loaded(now, in, fx)
	case *Changed:
		s.changed(now, in, fx)
	case *Early:
		s.early(in, fx)
	case *Tick:
		only := s.Options.Resumes
		s.pruneDeferred()
		for _, c := range s.clients {
			isMeant := len(only) == 0 || slices.Contains(only, c.clientName)
			if isMeant && (s.release(c) || c.isWithheld()) {
				s.sendMore(now, c, fx)
			}
		}
	}
	if now >= s.next {
		s.tick(now, fx)
	}
}

func (s *Server) withholds(c *client, e *Entry) bool {
	maySend := s.Options.MaySend
	return maySend != nil && !e.Deleted && !maySend(c.clientName, c.key, e.Path, e.SHA256.String())
}

// withholdsFrom is like withholds, but takes into account whether the subscriber has the file. A deferred one must
// not hold up the others.
func (s *Server) withholdsFrom(now mono.Time, c *client, sub *sub, f *file) bool {
	return !sub.has(now, f) && s.withholds(c, &f.entry) && !s.defers(c, &f.entry)
}

// Stop closes every connection once its queue is sent.
func (s *Server) Stop(fx *Effects) {
	for _, c := range s.clients {
		s.drop(c, fx)
		fx.Closes = append(fx.Closes, Close{Link: c.link, Flush: true, Reason: "stop"})
	}
	s.clients = nil
	s.next = mono.Never
}

func (s *Server) client(link Link) *client {
	i, ok := slices.BinarySearchFunc(s.clients, link, compareClient)
	if !ok {
		return nil
	}
	return s.clients[i]
}

func compareClient(c *client, link Link) int { return cmp.Compare(c.link, link) }

func (s *Server) accepted(now mono.Time, in *Accepted, fx *Effects) {
	owner := fairshare.OwnerOf(in.Key, in.Remote.Addr())
	if len(s.clients) >= s.cfg.Limits.Clients && !s.makeRoom(owner, fx) {
		fx.note("client refused: Limits.Clients is reached", in.Remote.String())
		fx.Closes = append(fx.Closes, Close{Link: in.Link, Reason: "too many clients"})
		return
	}
	c := &client{link: in.Link, remote: in.Remote, key: in.Key, owner: owner, lastHeard: now}
	s.shares.clients.Add(owner, 1)
	i, _ := slices.BinarySearchFunc(s.clients, in.Link, compareClient)
	s.clients = order.Insert(s.clients, i, c)
	s.wake(now.Add(s.cfg.Timeout))
}

// changed updates the published files, and sends the changes to all clients.
func (s *Server) changed(now mono.Time, in *Changed, fx *Effects) {
	news := false
	if in.All {
		news = s.tree.replace(in.Mount, in.Entries)
	} else {
		for i := range in.Entries {
			news = s.tree.set(in.Mount, in.Entries[i]) || news
		}
	}
	for i := 0; news && i < len(s.clients); i++ {
		s.sendMore(now, s.clients[i], fx)
	}
}

func (s *Server) read(now mono.Time, in *Read, fx *Effects) {
	for i := range in.Msgs {
		c := s.client(in.Link)
		if c == nil || c.refused {
			return // the connection is closed, possibly by one of these messages
		}
		c.lastHeard = now
		s.handleMessage(now, c, &in.Msgs[i], fx)
		s.observeActivity(c)
		if c.queued > s.cfg.Limits.QueueBytes+maxReplies {
			fx.Closes = append(fx.Closes, Close{Link: c.link, Reason: "the client does not read replies"})
			s.remove(c, "the client does not read replies", fx)
		}
	}
}

// send queues a message.
func (s *Server) send(c *client, m wire.Msg, fx *Effects) {
	s.countQueued(c, m.Size())
	fx.Sends = append(fx.Sends, Send{Link: c.link, Msg: m})
}

// sendNotice sends a CHEEZBURGER that has only a header. The client must have announced that it knows it.
func (s *Server) sendNotice(c *client, header, value string, fx *Effects) {
	m := wire.Msg{Kind: wire.CHEEZBURGER, Sequence: c.sequence, Op: wire.Create, Name: "/", EOF: true}
	m.Headers.Add(header, value)
	c.sequence++
	s.send(c, m, fx)
}

// wake makes sure that tick runs at t or earlier.
func (s *Server) wake(t mono.Time) { s.next = s.next.Min(t) }

// tick handles the expired deadlines, and schedules the next tick.
func (s *Server) tick(now mono.Time, fx *Effects) {
	s.next = mono.Never
	for _, c := range slices.Clone(s.clients) {
		if now >= c.lastHeard.Add(s.cfg.Timeout) {
			fx.Closes = append(fx.Closes, Close{Link: c.link, Reason: "silent"})
			s.remove(c, "silent", fx)
			continue
		}
		s.wake(c.lastHeard.Add(s.cfg.Timeout))
		s.forgetCaches(c, now)
		if len(c.retries) > 0 && now >= c.retries[0].at {
			s.sendMore(now, c, fx)
		}
		if len(c.retries) > 0 && c.retries[0].at > now {
			s.wake(c.retries[0].at)
		}
	}
}
