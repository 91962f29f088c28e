package engine

import (
	"errors"
	"math"
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
)

// client is the connection of one client.
type client struct {
	link      Link
	remote    netip.AddrPort
	key       curve.Key
	owner     fairshare.Owner
	greeting  bool      // it has sent only its first OHAI, so a subscription may follow
	refused   bool      // a request was refused, and all later ones are ignored
	lastHeard mono.Time // when it last sent or accepted something
	queued    int       // bytes that the network has not accepted yet
	loading   bool      // waits for a Loaded
	digesting Entry     // the file whose SHA-1 is being loaded; no Path when loading content
	session
}

// session is the state of a client since its first OHAI.
type session struct {
	clientName    string // the name that it has sent
	ready         bool   // it has sent OHAI
	wantsChanging bool   // it has sent X-CHANGING
	changing      string // the last value of that header

	listing   *sub // a subscription that waits for the rest of its cache, or nil
	subs      []*sub
	credit    uint64 // remaining credit, in content bytes
	minCredit int64  // credit to wait for before sending; 0 without X-CREDIT
	zstd      bool   // it accepts compressed chunks
	modes     bool   // it gets the modes of the files that are sent
	chmods    bool   // it also gets all modes without content: see getsChmod
	archive   bool   // it accepts links and hidden names
	reports   bool   // it is asked for the result of each file
	isBusy    bool   // as last observed
	sequence  uint64 // number of the next CHEEZBURGER
	cur       *outgoingFile
	retries   []retry
	confirm   confirmation
	inPieces  map[string]SHA256 // files that it gets in pieces
}

// sub is a subscription. It reads the log of the tree once.
type sub struct {
	owner      fairshare.Owner // the client's identity, which is charged for the subscription
	path       string
	position   uint64 // changes up to this revision are done
	cacheUntil uint64 // up to this revision, the cache is always valid
	until      uint64 // the subscription ends at this revision, where a larger one takes over
	pieces     bool   // large files are only announced
	early      bool   // even before their digests are known
	delta      bool   // smaller ones too, if they have changed
	isWithheld bool   // it waits at a file that the client may not get yet

	// The files that the client has, without those that were offered since.
	cache        map[string]SHA1
	held         map[string]heldFile
	listed       int       // entries in the caches of all its messages
	cacheExpires mono.Time // when the cache is no longer valid for new files
}

const forever = math.MaxUint64

func (c *client) name() string { return c.remote.String() }

// emit queues an event about c.
func (c *client) emit(ev Event, fx *Effects) {
	ev.Link = c.link
	ev.Client = c.clientName
	fx.Events = append(fx.Events, ev)
}

// handleMessage handles a message of a client. Like C servers ("fmq_server.xml"), it
// answers an unexpected message with RTFM, and the client has to start again.
func (s *Server) handleMessage(now mono.Time, c *client, m *wire.Msg, fx *Effects) {
	c.greeting = !c.ready
	switch {
	case m.Kind == wire.OHAI && m.Protocol == wire.Protocol && m.Version == wire.Version:
		// A second OHAI is allowed, and changes nothing.
		s.send(c, wire.Msg{Kind: wire.OHAIOK}, fx)
		if !c.ready {
			c.ready = true
			c.emit(Event{Kind: Connected}, fx)
		}
	case m.Kind == wire.OHAI:
		s.refuse(c, wire.RTFM, "expected FILEMQ version 2", fx)
	case !c.ready:
		s.refuse(c, wire.RTFM, "OHAI comes first", fx)
	case m.Kind == wire.ICANHAZ:
		s.subscribe(now, c, m, fx)
	case m.Kind == wire.NOM && c.minCredit > 0 && m.Sequence == 0: // only for servers without X-CREDIT
	case m.Kind == wire.NOM:
		c.credit = min(c.credit+min(m.Credit, s.cfg.Limits.Credit), s.cfg.Limits.Credit)
		s.sendMore(now, c, fx)
	case m.Kind == wire.HUGZ:
		s.reportChanging(c, fx)
		s.answerHeartbeat(c, fx)
	case m.Kind == wire.HUGZOK && c.confirm.open > 0:
		c.confirm.answered()
		if !c.confirm.pending() && !c.reports {
			s.observe(c, verdict.Fact{Kind: verdict.Acknowledged})
		}
	case m.Kind == wire.KTHXBAI:
		s.forget(c, "goodbye", fx)
	default:
		s.refuse(c, wire.RTFM, m.Kind.String()+" is not a client message", fx)
	}
}

// refuse answers with RTFM or SRSLY, and forgets the state of the client. After SRSLY, it
// ignores all further messages. RFC 35, "The ICANHAZ-OK Command".
func (s *Server) refuse(c *client, kind wire.Kind, reason string, fx *Effects) {
	s.stats.Refused++
	s.send(c, wire.Msg{Kind: kind, Reason: reason}, fx)
	c.refused = kind == wire.SRSLY
	fx.note("message refused", c.name()+": "+reason)
	s.forget(c, reason, fx)
}

// forget resets c to a client that has sent nothing. Its connection stays open.
func (s *Server) forget(c *client, why string, fx *Effects) {
	wasBehind := s.isOwedFiles(c)
	if c.confirm.pending() && s.isReplaced(c) {
		c.confirm = confirmation{} // the new connection shows whether the file has arrived
	}
	c.failUnconfirmed(fx)
	s.observe(c, verdict.Fact{Kind: verdict.Closed})
	if c.ready {
		c.emit(Event{Kind: Disconnected, Err: errors.New(why), Behind: wasBehind}, fx)
	}
	s.drop(c, fx)
}

// remove removes a client whose connection has ended.
func (s *Server) remove(c *client, why string, fx *Effects) {
	s.forget(c, why, fx)
	if i, ok := slices.BinarySearchFunc(s.clients, c.link, compareClient); ok {
		s.clients = slices.Delete(s.clients, i, i+1)
		s.shares.clients.Add(c.owner, -1)
		s.countQueued(c, -c.queued)
	}
}

// drop stops everything that is being sent to c, and ends its session.
func (s *Server) drop(c *client, fx *Effects) {
	for _, sub := range c.subs {
		s.forgetCache(sub)
	}
	s.forgetListing(c)
	if c.cur != nil {
		fx.Loads = append(fx.Loads, Load{Link: c.link, Entry: c.cur.entry})
	}
	c.session = session{}
}

// subscribe handles an ICANHAZ. RFC 35, "The ICANHAZ Command".
func (s *Server) subscribe(now mono.Time, c *client, m *wire.Msg, fx *Effects) {
	path := m.Path
	if path != "/" {
		path = strings.TrimSuffix(path, "/")
	}
	if err := CheckPath(path); err != nil {
		s.refuse(c, wire.SRSLY, "invalid subscription path", fx)
		return
	}
	value, _ := m.Options.Get(optionResync)
	resync := string(value) == "1"
	if held, ok := m.Options.Get(optionHeld); ok && !resync {
		s.fetched(c, held, m, fx)
		return
	}
	if records, ok := m.Options.Get(optionStored); ok {
		s.readStored(c, records)
		return
	}
	if _, ok := m.Options.Get(optionWhole); ok {
		s.sendWhole(now, c, m, fx)
		return
	}
	news := &sub{owner: c.owner, path: path, position: s.tree.rev, cacheUntil: s.tree.rev, until: forever, listed: m.Cache.Len()}
	if resync && !s.readList(c, news, m, fx) {
		return
	}
	pieces, ok := m.Options.Get(optionPieces)
	news.pieces = ok
	news.early = string(pieces) == piecesEarly
	_, news.delta = m.Options.Get(optionDelta)
	_, c.zstd = m.Options.Get(optionZstd)
	_, canReport := m.Options.Get(optionResults)
	c.reports = canReport && s.isObserved()
	_, c.archive = m.Options.Get(optionArchive)
	_, c.wantsChanging = m.Options.Get(optionChanging)
	c.applyModes(m)
	s.applyCredit(c, m)
	if name, ok := m.Options.Get(optionName); ok {
		c.clientName = string(name[:min(len(name), MaxClientName)])
	}
	if resync {
		news.position = 0
		news.cacheExpires = now.Add(cacheTTL)
		s.wake(news.cacheExpires)
	}
	s.mergeSubscription(c, news, resync)
	if len(c.subs) > s.cfg.Limits.Subscriptions {
		s.refuse(c, wire.SRSLY, "too many subscriptions", fx)
		return
	}
	s.send(c, wire.Msg{Kind: wire.ICANHAZOK}, fx)
	c.emit(Event{Kind: Subscribed, Path: path, Files: news.listed}, fx)
	c.isBusy = true
	s.observe(c, verdict.Fact{Kind: verdict.Subscribed, Path: path, Revision: news.position})
	s.announceReading(c, news, fx)
	s.sendMore(now, c, fx)
}

// mergeSubscription adds a subscription so that no change is sent twice. If an existing
// one covers the new one, the new one ends when it has caught up. If the new one covers
// existing ones, they end where it takes over.
func (s *Server) mergeSubscription(c *client, news *sub, resync bool) {
	kept := c.subs[:0:0]
	for _, old := range c.subs {
		_, isBelow := Below(old.path, news.path)
		covers := isBelow || news.path == "/"
		switch {
		case covers && resync:
			s.forgetCache(old) // everything is sent again
			continue
		case covers:
			old.until = min(old.until, s.tree.rev)
		default:
			_, isInOld := Below(news.path, old.path)
			isCovered := isInOld || old.path == "/"
			if isCovered && old.until == forever {
				news.until = s.tree.rev
			}
		}
		kept = append(kept, old)
	}
	c.subs = append(kept, news)
}

func (c *client) isWithheld() bool {
	return slices.ContainsFunc(c.subs, func(sub *sub) bool { return sub.isWithheld })
}
