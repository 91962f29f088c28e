package tester

import (
	"fmt"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// Script runs a scenario, and returns the inputs and effects of one node's last run, as a script
// for node/testdata.
func Script(sc *Scenario, host int) string {
	s := &scripter{host: host}
	w := newWorld(sc, Watch{})
	w.watch.Line = func(n int, at time.Duration, line, effects string) {
		if n == host {
			s.line(w.hosts[n], at, line, effects)
		}
	}
	w.script()
	var b strings.Builder
	fmt.Fprintf(&b, "# Seed %d, profile %s, as node %s saw it.\n", sc.Seed, sc.Profile, nodeName(sc.Nodes[host].N))
	if w.failure != nil {
		for line := range strings.Lines(w.failure.Text) {
			fmt.Fprintf(&b, "# %s\n", strings.TrimRight(line, "\n"))
		}
	}
	b.WriteString("show-beacons\nmanual-writes\n")
	for _, id := range s.ids {
		fmt.Fprintf(&b, "uuid %s v4\n", id.String()[:8])
	}
	b.WriteString(s.config)
	b.WriteString(s.body.String())
	return b.String()
}

func nodeName(n int) string {
	name := "n" + string(rune('a'+n%26))
	if n >= 26 {
		name += fmt.Sprint(n / 26)
	}
	return name
}

type scripter struct {
	host   int
	began  time.Duration
	config string
	ids    []zre.ID
	body   strings.Builder
}

func (s *scripter) line(h *host, at time.Duration, line, effects string) {
	if line == "start" {
		s.began = at
		s.config = h.scriptConfig()
		s.body.Reset()
		s.ids = nil
		for _, o := range h.hosts {
			s.ids = append(s.ids, o.id)
		}
		s.body.WriteString("start\n")
	} else {
		fmt.Fprintf(&s.body, "%s %s\n", at-s.began, line)
	}
	for e := range strings.Lines(effects) {
		s.body.WriteString("    " + e)
	}
}

// scriptConfig returns the configuration of the node, one value in each line.
func (h *host) scriptConfig() string {
	var b strings.Builder
	cfg := h.cfg
	set := func(key string, value any) { fmt.Fprintf(&b, "config %s %v\n", key, value) }
	set("id", h.id.String()[:8])
	set("seed", cfg.Seed)
	set("name", cfg.Name)
	set("port", cfg.Port)
	for _, g := range cfg.Groups {
		set("group", g)
	}
	for _, g := range cfg.Contest {
		set("contest", g)
	}
	for _, t := range cfg.Static {
		set("static", t.Endpoint)
	}
	for _, d := range []struct {
		key   string
		value time.Duration
	}{{"interval", cfg.Interval}, {"evasive", cfg.Evasive}, {"expired", cfg.Expired}, {"slowpeer", cfg.SlowPeer}} {
		if d.value != 0 {
			set(d.key, d.value)
		}
	}
	if cfg.Cluster != "" {
		set("cluster", cfg.Cluster)
	}
	if cfg.Limits.QueueMsgs != 0 {
		set("queuemsgs", cfg.Limits.QueueMsgs)
	}
	if cfg.Incarnation != 0 {
		set("incarnation", cfg.Incarnation)
	}
	if !cfg.Beacon {
		b.WriteString("config nobeacon\n")
	}
	return b.String()
}

var _ protocol = (*node.Engine)(nil)
