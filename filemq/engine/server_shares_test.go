package engine

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/filemq/internal/wire"
)

const guestKey, honestKey = 1, 2

// connectAs connects a client with a key, from an address of its own, and passes its messages after OHAI.
func connectAs(s *Server, link Link, key byte, msgs ...wire.Msg) *Effects {
	fx := new(Effects)
	remote := netip.AddrPortFrom(netip.AddrFrom4([4]byte{10, 0, 0, byte(link)}), 1)
	s.Step(0, &Accepted{Link: link, Remote: remote, Key: curve.Key{key}}, fx)
	hello := wire.Msg{Kind: wire.OHAI, Protocol: wire.Protocol, Version: wire.Version}
	s.Step(0, &Read{Link: link, Msgs: append([]wire.Msg{hello}, msgs...)}, fx)
	return fx
}

func subscriptionWithCache(path string, entries int) wire.Msg {
	m := wire.Msg{Kind: wire.ICANHAZ, Path: path}
	m.Options.Add(optionResync, "1")
	for i := range entries {
		m.Cache.Add(fmt.Sprint(i), strings.Repeat("1", 40))
	}
	return m
}

func TestOneKeyCannotTakeAllClients(t *testing.T) {
	s := NewServer(ServerConfig{Limits: ServerLimits{Clients: 8}})
	for link := range Link(9) {
		connectAs(s, link+1, guestKey)
	}
	if n := s.Stats().Clients; n != 8 {
		t.Fatalf("one key alone has %d clients, want all 8", n)
	}
	fx := connectAs(s, 10, honestKey)
	if len(fx.Closes) != 1 || fx.Closes[0].Link != 8 || s.client(10) == nil {
		t.Errorf("closed %v, want only the newest client of the other key", fx.Closes)
	}
	connectAs(s, 11, guestKey)
	if s.client(11) != nil || s.client(10) == nil {
		t.Error("the key with the most clients gets its place back")
	}
}

func TestCachesAreLimitedInBytesAndPerKey(t *testing.T) {
	const limit = 1600
	s := NewServer(ServerConfig{Limits: ServerLimits{CacheEntries: limit}})
	s.Step(0, &Changed{Entries: []Entry{{Path: "/pending", Size: 1}}}, new(Effects)) // keeps the caches in use
	longPath := strings.Repeat("/"+strings.Repeat("d", 255), 15)
	bytes := 0
	for link := range Link(4) {
		connectAs(s, link+1, guestKey, subscriptionWithCache(longPath, limit))
		for path := range s.client(link + 1).subs[0].cache {
			bytes += len(path)
		}
	}
	if bytes == 0 || bytes > limit*cacheUnit {
		t.Errorf("the cached paths have %d bytes", bytes)
	}
	connectAs(s, 5, honestKey, subscriptionWithCache("/", 200))
	if n := len(s.client(5).subs[0].cache); n != 200 {
		t.Errorf("%d of another key's 200 entries are cached", n)
	}
	for link := range Link(5) {
		s.Step(0, &Lost{Link: link + 1}, new(Effects))
	}
	if n := s.shares.cached.Total() + s.shares.queued.Total() + s.shares.clients.Total(); n != 0 {
		t.Errorf("without clients, the shares total %d", n)
	}
}

func TestReadingAheadIsLimitedPerKey(t *testing.T) {
	s := NewServer(ServerConfig{})
	s.Step(0, &Changed{Entries: []Entry{{Path: "/large", Size: 1 << 30}}}, new(Effects))
	data := make([]byte, DefaultChunk)
	stall := func(link Link, key byte) (queued int) {
		connectAs(s, link, key, subscriptionWithCache("/", 0), wire.Msg{Kind: wire.NOM, Credit: 1 << 30})
		c := s.client(link)
		s.Step(0, &Wrote{Link: link, Bytes: c.queued}, new(Effects))
		for c.loading {
			s.Step(0, &Loaded{Link: link, Data: data}, new(Effects))
		}
		return c.queued
	}
	var last int
	for link := range Link(100) {
		last = stall(link+1, guestKey)
	}
	if last < DefaultChunk || last >= 2*DefaultChunk {
		t.Errorf("%d bytes are queued for a key that has used its share, want one chunk", last)
	}
	if n := stall(101, honestKey); n < DefaultQueueBytes {
		t.Errorf("only %d bytes are queued for another key", n)
	}
}
