package engine

import (
	"strings"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/preset"
)

// cacheUnit is the number of path bytes that count as one more entry. A name of one byte below a
// long subscription path takes kilobytes.
const cacheUnit = 256

func cacheCost(path string) int64 { return 1 + int64(len(path)/cacheUnit) }

// readList adds the files that m lists, and those of its earlier parts, to a new subscription. It
// reports false if it has asked for another part: see X-MORE.
func (s *Server) readList(c *client, news *sub, m *wire.Msg, fx *Effects) (isDone bool) {
	news.cache = map[string]SHA1{}
	news.held = map[string]heldFile{}
	if begun := c.listing; begun != nil && begun.path == news.path {
		news.cache = begun.cache
		news.held = begun.held
		news.listed += begun.listed
		c.listing = nil
	}
	s.forgetListing(c)
	fits := s.readCache(news, m)
	if !fits {
		for _, c := range s.clients {
			s.forgetCaches(c, mono.Never)
		}
		fits = s.readCache(news, m)
	}
	if !fits {
		fx.warnTruncated("the clients' lists exceed Limits.CacheEntries", c.name())
	}
	if _, hasMore := m.Options.Get(optionMore); !hasMore || !fits {
		return true
	}
	c.listing = news
	s.sendNotice(c, headerMore, "1", fx)
	return false
}

func (s *Server) forgetListing(c *client) {
	if c.listing != nil {
		s.forgetCache(c.listing)
		c.listing = nil
	}
}

// cacheLimit returns Limits.CacheEntries. By default, one client's share is enough for all published files.
func (s *Server) cacheLimit() int64 {
	limit := s.cfg.Limits.CacheEntries
	preset.Set(&limit, max(DefaultCacheEntries, 2*s.tree.files))
	return int64(limit)
}

// readCache adds the files that a message lists to a subscription, and reports whether all of them fit.
func (s *Server) readCache(sub *sub, m *wire.Msg) (fits bool) {
	room := s.shares.cached.Room(sub.owner, s.cacheLimit())
	var used int64
	defer func() { s.shares.cached.Add(sub.owner, used) }()
	for name, value := range m.Cache.All() {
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
		if _, isBelow := Below(path, sub.path); isBelow && !addCached(sub.cache, path, sha1, &used, room) {
			return false
		}
	}
	records, _ := m.Options.Get(optionHeld)
	for {
		h, rest, ok := parseHeldFile(records)
		if !ok {
			return true
		}
		if _, isBelow := Below(h.path, sub.path); isBelow && !addCached(sub.held, h.path, h, &used, room) {
			return false
		}
		records = rest
	}
}

// addCached sets an entry, and adds the cost of a new one to used. It reports false if there is no room.
func addCached[V any](cache map[string]V, path string, value V, used *int64, room int64) bool {
	if _, isKnown := cache[path]; !isKnown {
		if *used >= room {
			return false
		}
		*used += cacheCost(path)
	}
	cache[path] = value
	return true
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
