package engine

import (
	"strings"

	"github.com/zyremesh/go-zyre/filemq/wire"
	"github.com/zyremesh/go-zyre/internal/mono"
)

// cacheUnit is the number of path bytes that count as one more entry. A name of one byte below a
// long subscription path takes kilobytes.
const cacheUnit = 256

func cacheCost(path string) int64 { return 1 + int64(len(path)/cacheUnit) }

// readCache reads the files that the client has.
func (s *Server) readCache(c *client, sub *sub, m *wire.Msg, fx *Effects) {
	limit := int64(s.cfg.Limits.CacheEntries)
	if int64(m.Cache.Len()) >= s.shares.cached.Room(c.owner, limit) {
		for _, c := range s.clients {
			s.forgetCaches(c, mono.Never)
		}
	}
	room := s.shares.cached.Room(c.owner, limit)
	sub.cache = map[string]SHA1{}
	sub.held = map[string]heldFile{}
	for name, value := range m.Cache.All() {
		if room <= 0 {
			break
		}
		var sha1 SHA1
		decode(sha1[:], value)
		if sha1.IsZero() {
			continue
		}
		// RFC 35: names are below the path, unless they begin with a slash.
		path := string(name)
		if !strings.HasPrefix(path, "/") {
			path = Join(sub.path, path)
		}
		if _, below := Below(path, sub.path); below {
			sub.cache[path] = sha1
			room -= cacheCost(path)
		}
	}
	records, _ := m.Options.Get(optionHeld)
	for room > 0 {
		h, rest, ok := parseHeldFile(records)
		if !ok {
			break
		}
		if _, below := Below(h.path, sub.path); below {
			sub.held[h.path] = h
			room -= cacheCost(h.path)
		}
		records = rest
	}
	if room <= 0 {
		fx.note("cache truncated: it exceeds Limits.CacheEntries", c.name())
	}
	s.shares.cached.Add(sub.owner, sub.cacheCost())
}

// cacheCost returns what the cache counts toward Limits.CacheEntries.
func (sub *sub) cacheCost() (cost int64) {
	for path := range sub.cache { // in any order
		cost += cacheCost(path)
	}
	for path := range sub.held { // in any order
		cost += cacheCost(path)
	}
	return cost
}

// takeCached removes a file that is about to be offered from the cache of a subscription,
// because the entry will then be outdated.
func (s *Server) takeCached(now mono.Time, sub *sub, f *file) (sha1 SHA1, held heldFile) {
	path := f.entry.Path
	if f.rev <= sub.cacheUntil || now < sub.cacheExpires {
		sha1 = sub.cache[path]
		held = sub.held[path]
	}
	before := len(sub.cache) + len(sub.held)
	delete(sub.cache, path)
	delete(sub.held, path)
	removed := before - len(sub.cache) - len(sub.held)
	s.shares.cached.Add(sub.owner, -int64(removed)*cacheCost(path))
	return sha1, held
}

// forgetCaches forgets cached entries of unpublished files that have expired at now, and
// wakes the server for the others.
func (s *Server) forgetCaches(c *client, now mono.Time) {
	for _, sub := range c.subs {
		switch {
		case len(sub.cache)+len(sub.held) == 0:
		case now < sub.cacheExpires:
			s.wake(sub.cacheExpires)
		case sub.position >= min(s.tree.rev, sub.until):
			s.forgetCache(sub)
		}
	}
}

func (s *Server) forgetCache(sub *sub) {
	s.shares.cached.Add(sub.owner, -sub.cacheCost())
	sub.cache = nil
	sub.held = nil
}
