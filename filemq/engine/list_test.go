package engine

import (
	"fmt"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// exchange passes the client's messages in fx to the server, and so on until both are silent.
func exchange(c *Client, s *Server, fx *Effects) {
	for len(fx.Sends) > 0 {
		for _, send := range takeSends(fx) {
			s.Step(0, &Read{Link: 1, Msgs: []wire.Msg{send.Msg}}, fx)
		}
		for _, send := range takeSends(fx) {
			c.Step(0, &Read{Link: 1, Msgs: []wire.Msg{send.Msg}}, fx)
		}
	}
}

func takeSends(fx *Effects) []Send {
	sends := fx.Sends
	fx.Sends = nil
	return sends
}

// subscribeTo connects a client, and subscribes with the files that it has.
func subscribeTo(t *testing.T, c *Client, s *Server, path string, has Prepared) *Effects {
	fx := new(Effects)
	c.Start(0, fx)
	check.NoError(t, c.Subscribe(0, 0, path, fx))
	s.Step(0, &Accepted{Link: 1}, fx)
	c.Step(0, &Up{Link: 1}, fx)
	exchange(c, s, fx)
	has.Serial = fx.Prepares[0].Serial
	c.Step(0, &has, fx)
	exchange(c, s, fx)
	return fx
}

func TestALongListIsSentInParts(t *testing.T) {
	var published []Entry
	var has Prepared
	for i := range byte(12) {
		e := Entry{Path: fmt.Sprint(i), SHA1: SHA1{i % 2}, SHA256: SHA256{1, i}} // every other one is in X-HELD
		has.Files = append(has.Files, e, Entry{Path: e.Path + "-gone", Deleted: true})
		e.Path = "/" + e.Path
		published = append(published, e)
	}
	has.Begun = []Held{{Entry: Entry{Path: "x"}}, {Entry: Entry{Path: "y"}}}
	for _, row := range []struct{ bytes, entries, skipped, warnings int }{
		{bytes: 1, skipped: 12},
		{bytes: 200, skipped: 12},
		{bytes: 200, entries: 18, skipped: 12}, // one key's share is 14
		{bytes: 1, entries: 17, skipped: 11, warnings: 1},
		{bytes: 1, entries: 8, skipped: 4, warnings: 2},
	} {
		t.Run(fmt.Sprint(row), func(t *testing.T) {
			s := NewServer(ServerConfig{Limits: ServerLimits{CacheEntries: row.entries}})
			s.Step(0, &Changed{Entries: slices.Clone(published)}, new(Effects))
			fx := subscribeTo(t, NewClient(ClientConfig{Limits: ClientLimits{CacheBytes: row.bytes}}), s, "/", has)
			check.Equal(t, "skipped files", int(s.Stats().Skipped), row.skipped)
			check.Equal(t, "sent files", int(s.Stats().Sent), 12-row.skipped)
			check.Equal(t, "warnings", len(fx.Notes), row.warnings)
			check.Equal(t, "entries that are still charged", int(s.shares.cached.Total()), len(has.Begun))
		})
	}
}

func TestAnUnfinishedListIsChargedUntilItIsAbandoned(t *testing.T) {
	part := func(path string, entries int) wire.Msg {
		m := subscriptionWithCache(path, entries)
		m.Options.Add(optionMore, "1")
		return m
	}
	s := NewServer(ServerConfig{})
	connectAs(s, 1, guestKey, part("/a", 5), part("/b", 2), part("/b", 3))
	check.Equal(t, "entries", s.shares.cached.Total(), 3)
	s.Step(0, &Wrote{Link: 1, Bytes: s.client(1).queued}, new(Effects))
	check.Equal(t, "clients that are behind", s.Stats().Behind, 1)
	s.Step(0, &Read{Link: 1, Msgs: []wire.Msg{subscriptionWithCache("/c", 0)}}, new(Effects))
	s.Step(0, &Wrote{Link: 1, Bytes: s.client(1).queued}, new(Effects))
	check.Equal(t, "clients that are behind after another subscription", s.Stats().Behind, 0)
	s.Step(0, &Read{Link: 1, Msgs: []wire.Msg{part("/d", 1)}}, new(Effects))
	s.Step(0, &Lost{Link: 1}, new(Effects))
	check.Equal(t, "entries without a client", s.shares.cached.Total(), 0)
}

func TestAClientLearnsWhichFilesAreHeldBack(t *testing.T) {
	for path, want := range map[string]string{
		"/":    "[[] [/a-1 /a/1 /a/2 /b /c] []]",
		"/a":   "[[] [/a/1 /a/2] []]",
		"/d":   "[[] [/d] []]",
		"/a/3": "[[]]",
	} {
		var calls [][]string
		c, s := NewClient(ClientConfig{}), NewServer(ServerConfig{})
		c.Options.OnChanging = func(paths []string) { calls = append(calls, paths) }
		fx := subscribeTo(t, c, s, path, Prepared{})
		all := []string{"/a-1", "/a/1", "/a/2", "/b", "/c", "/d"}
		for _, changing := range [][]string{all, all, nil} {
			s.Options.Changing = changing
			c.sendHeartbeat(0, fx)
			exchange(c, s, fx)
		}
		check.Equal(t, path, fmt.Sprint(calls), want)
	}
}

func TestOtherClientsAreNotToldOfHeldBackFiles(t *testing.T) {
	s := NewServer(ServerConfig{})
	s.Options.Changing = []string{"/a"}
	fx := connectAs(s, 1, honestKey, subscriptionWithCache("/", 0), wire.Msg{Kind: wire.HUGZ})
	check.Equal(t, "answers to three requests", len(fx.Sends), 3)
}
