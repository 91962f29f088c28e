package topcmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/catalog"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// topMeter takes the measurements of top. Its methods are safe for concurrent use.
type topMeter struct {
	node *zyre.Node
	hint *keptHint // may be nil

	mu       sync.Mutex
	received map[zyre.ID]topTraffic       // since they entered
	services map[string][]catalog.Offered // by the ID of the node
	last     topSample
}

// askEvery is how often nodes are asked about their services.
const askEvery = 2 * time.Second

// askServices asks nodes about their services until ctx ends.
func (t *topMeter) askServices(ctx context.Context, m *service.Mesh) {
	for tick := time.NewTicker(askEvery); ; {
		services := map[string][]catalog.Offered{}
		for _, o := range catalog.Collect(ctx, m) {
			services[o.Peer] = append(services[o.Peer], o)
		}
		t.mu.Lock()
		t.services = services
		t.mu.Unlock()
		select {
		case <-tick.C:
		case <-ctx.Done():
			tick.Stop()
			return
		}
	}
}

// topTraffic counts what a peer has sent to us.
type topTraffic struct{ messages, bytes uint64 }

// topSample has the counts of the last sample.
type topSample struct {
	at       time.Time
	received map[zyre.ID]topTraffic
	stats    zyre.Stats
}

func newTopMeter(node *zyre.Node, now time.Time) *topMeter {
	return &topMeter{node: node, received: map[zyre.ID]topTraffic{}, last: topSample{at: now, stats: node.Stats()}}
}

// keptHint has the lines that say why the node is alone. A nil keptHint has none.
type keptHint struct{ lines atomic.Pointer[[]string] }

func (h *keptHint) set(lines []string) { h.lines.Store(&lines) }

func (h *keptHint) get() []string {
	if h == nil || h.lines.Load() == nil {
		return nil
	}
	return *h.lines.Load()
}

// count receives the node's events until ctx ends.
func (t *topMeter) count(ctx context.Context) {
	buf := make([]zyre.Event, 256)
	for {
		n, err := t.node.RecvBatch(ctx, buf)
		if err != nil {
			return
		}
		t.mu.Lock()
		for i := range buf[:n] {
			t.record(&buf[i])
		}
		t.mu.Unlock()
		clear(buf[:n]) // frees the frames
	}
}

func (t *topMeter) record(ev *zyre.Event) {
	switch ev.Kind {
	case zyre.Whisper, zyre.Shout:
		s := t.received[ev.Peer]
		s.messages++
		for _, f := range ev.Frames {
			s.bytes += uint64(len(f))
		}
		t.received[ev.Peer] = s
	case zyre.Exit:
		delete(t.received, ev.Peer)
	}
}

// topSnapshot is the mesh at one moment.
type topSnapshot struct {
	at       time.Time
	name     string
	stats    zyre.Stats
	sent     float64 // messages a second
	received float64
	beacons  float64
	peers    []topPeer
	hint     []string
}

// topPeer is one row.
type topPeer struct {
	zyre.Peer
	proof    console.Proof
	path     string        // with the name of the relay
	silence  time.Duration // since it was heard
	messages float64       // a second, to us
	bytes    float64
	services []catalog.Offered
}

// measure returns the figures for the time since the last sample.
func (t *topMeter) measure(now time.Time) *topSnapshot {
	peers, stats := t.node.Peers(), t.node.Stats()
	t.mu.Lock()
	defer t.mu.Unlock()
	seconds := max(now.Sub(t.last.at).Seconds(), 1e-3)
	per := func(now, before uint64) float64 { return float64(now-min(before, now)) / seconds }
	l := &topSnapshot{
		at: now, name: console.NameWithID(t.node.Name(), t.node.ID()), stats: stats,
		sent: per(stats.Sent, t.last.stats.Sent), received: per(stats.Received, t.last.stats.Received),
		beacons: per(stats.Beacons, t.last.stats.Beacons), hint: t.hint.get(),
	}
	for _, p := range peers {
		said, before := t.received[p.ID], t.last.received[p.ID]
		l.peers = append(l.peers, topPeer{
			Peer: p, proof: console.PeerProof(t.node, p), path: console.PathText(t.node, p), silence: max(0, now.Sub(p.LastSeen)),
			messages: per(said.messages, before.messages), bytes: per(said.bytes, before.bytes),
			services: t.services[p.ID.String()],
		})
	}
	t.last = topSample{now, maps.Clone(t.received), stats}
	return l
}

// topOrder is a sort order. Each column starts with the values that people look for.
type topOrder struct {
	name    string
	compare func(a, b *topPeer) int
}

var topOrders = []topOrder{
	{"name", func(a, b *topPeer) int { return cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)) }},
	{"state", func(a, b *topPeer) int { return cmp.Compare(b.State, a.State) }},
	{"round trip", func(a, b *topPeer) int { return cmp.Compare(b.RTT, a.RTT) }},
	{"silence", func(a, b *topPeer) int { return cmp.Compare(b.silence, a.silence) }},
	{"messages", func(a, b *topPeer) int { return cmp.Compare(b.messages, a.messages) }},
	{"bytes", func(a, b *topPeer) int { return cmp.Compare(b.bytes, a.bytes) }},
	{"queue", func(a, b *topPeer) int { return cmp.Compare(b.Queued, a.Queued) }},
}

// arrange returns the sorted rows that contain filter.
func (l *topSnapshot) arrange(order topOrder, reverse bool, filter string) []topPeer {
	rows := slices.DeleteFunc(slices.Clone(l.peers), func(p topPeer) bool { return !p.has(strings.ToLower(filter)) })
	slices.SortStableFunc(rows, func(a, b topPeer) int {
		c := order.compare(&a, &b)
		if reverse {
			c = -c
		}
		return cmp.Or(c, a.ID.Compare(b.ID))
	})
	return rows
}

func (p *topPeer) has(text string) bool {
	in := func(s string) bool { return strings.Contains(strings.ToLower(s), text) }
	if in(p.path) || in(p.proof.Member) || slices.ContainsFunc(p.proof.Roles, in) {
		return true
	}
	if in(p.Name) || in(p.ID.String()) || in(p.Endpoint) || in(console.StateWord(p.State)) || in(topStates[p.State]) || slices.ContainsFunc(p.Groups, in) {
		return true
	}
	for k, v := range p.Headers {
		if in(k + "=" + v) {
			return true
		}
	}
	return false
}

// print writes a sample as lines.
func (l *topSnapshot) print(out *console.Printer) error {
	rows := l.arrange(topOrders[0], false, "")
	if out.JSON {
		for i := range rows {
			out.Object(struct {
				console.JSONPeer
				Silence  int64   `json:"silence_ms"`
				Queued   int     `json:"queued"`
				Messages float64 `json:"messages_per_s"`
				Bytes    float64 `json:"bytes_per_s"`

				Services []catalog.Offered `json:"services,omitempty"`
			}{console.JSONPeerOf(rows[i].Peer, rows[i].proof), rows[i].silence.Milliseconds(), rows[i].Queued, rows[i].messages, rows[i].bytes, rows[i].services})
		}
		return nil
	}
	out.Linef("%s  %s", out.Clock(), l.summary())
	table := topTable(rows)
	if err := console.WriteTable(out.W, table, console.ColumnsOf(table[0], "NAME", "MEMBER", "PATH", "GROUPS")...); err != nil {
		return err
	}
	for i := range rows {
		for _, line := range rows[i].serviceLines() {
			out.Linef("%s  %s", console.Escape(rows[i].Name), line)
		}
	}
	out.Linef("")
	return nil
}

func (l *topSnapshot) summary() string {
	return fmt.Sprintf("%d peers, %d connections, %.0f msg/s out, %.0f msg/s in, %.1f beacons/s, %d events wait",
		l.stats.Peers, l.stats.Connections, l.sent, l.received, l.beacons, l.stats.Events)
}

var topHeads = []string{"NAME", "ID", "STATE", "RTT", "SILENCE", "MSG/S", "BYTES/S", "QUEUE", "PATH", "GROUPS"}

// topTable returns the heads, and a row for each peer.
func topTable(peers []topPeer) [][]string {
	table := [][]string{topHeads}
	members := make([]string, len(peers))
	for i := range peers {
		table = append(table, peers[i].cells())
		members[i] = console.Escape(peers[i].proof.Member)
	}
	return console.WithColumn(table, 1, "MEMBER", members)
}

// topStates are the words of the live page.
var topStates = map[zyre.PeerState]string{zyre.Ready: "connected", zyre.Evasive: "quiet", zyre.Silent: "not answering"}

// cells returns the cells of a row, under topHeads.
func (p *topPeer) cells() []string {
	rtt := "-"
	if p.RTT > 0 {
		rtt = console.FormatDuration(p.RTT)
	}
	return []string{
		console.Cell(console.Escape(p.Name)), console.ShortID(p.ID), topStates[p.State], rtt, console.FormatDuration(p.silence.Truncate(time.Millisecond)), topRate(p.messages), topRate(p.bytes),
		fmt.Sprint(p.Queued), console.Cell(p.path), console.Cell(console.GroupList(console.TalkGroups(p.Groups))),
	}
}

// serviceLines returns the lines about the services of a peer.
func (p *topPeer) serviceLines() []string {
	var lines []string
	for i := range p.services {
		o := &p.services[i]
		calls, failed, average := o.Figures()
		lines = append(lines, fmt.Sprintf("service %s: %s calls, %s failed, %s each", console.Escape(o.Service), calls, failed, average))
	}
	return lines
}

// topRate returns a number of at most six characters.
func topRate(v float64) string {
	switch {
	case v == 0:
		return "0"
	case v < 10:
		return fmt.Sprintf("%.1f", v)
	case v < 1e4:
		return fmt.Sprintf("%.0f", v)
	case v < 1e7:
		return fmt.Sprintf("%.0fk", v/1e3)
	}
	return fmt.Sprintf("%.0fM", v/1e6)
}
