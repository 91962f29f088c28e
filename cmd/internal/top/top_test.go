package top

import (
	"slices"
	"strings"
	"testing"
	"time"

	tea "charm.land/bubbletea/v2"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/zyre"
)

func topPeerOf(name string, first byte, state zyre.PeerState, rtt time.Duration, queued int) peerRow {
	return peerRow{Peer: zyre.Peer{
		ID: zyre.ID{first}, Name: name, Endpoint: "tcp://10.0.0.1:5000", State: state, RTT: rtt, Queued: queued,
		Groups: []string{"CHAT"}, Headers: map[string]string{"role": name + "-box"},
	}, silence: time.Duration(first) * time.Second, messages: float64(first), bytes: 100 - float64(first)}
}

var topThree = []peerRow{
	topPeerOf("carol", 1, zyre.Ready, 3*time.Millisecond, 5),
	topPeerOf("Alice", 2, zyre.Silent, time.Millisecond, 0),
	topPeerOf("bob", 3, zyre.Evasive, 2*time.Millisecond, 9),
}

func namesOf(rows []peerRow) string {
	var names []string
	for _, p := range rows {
		names = append(names, p.Name)
	}
	return strings.Join(names, " ")
}

func TestTopSortOrders(t *testing.T) {
	l := &snapshot{peers: topThree}
	for name, want := range map[string]string{
		"name": "Alice bob carol", "state": "Alice bob carol", "round trip": "carol bob Alice", "silence": "bob Alice carol",
		"messages": "bob Alice carol", "bytes": "carol Alice bob", "queue": "bob carol Alice",
	} {
		i := slices.IndexFunc(sortOrders, func(o sortOrder) bool { return o.name == name })
		if i < 0 {
			t.Fatalf("no order %q", name)
		}
		if got := namesOf(l.arrange(sortOrders[i], false, "")); got != want {
			t.Errorf("by %s: %s, want %s", name, got, want)
		}
		forth, back := l.arrange(sortOrders[i], false, ""), l.arrange(sortOrders[i], true, "")
		slices.Reverse(back)
		if namesOf(forth) != namesOf(back) {
			t.Errorf("by %s, reversed: %s of %s", name, namesOf(back), namesOf(forth))
		}
	}
	if got := namesOf(topThree); got != "carol Alice bob" {
		t.Errorf("the look was changed: %s", got)
	}
}

func TestTopFilters(t *testing.T) {
	l := &snapshot{peers: topThree}
	for filter, want := range map[string]string{
		"ALI": "Alice", "0300": "bob", "evasive": "bob", "role=carol": "carol", "chat": "Alice bob carol", "10.0.0": "Alice bob carol", "nobody": "",
	} {
		if got := namesOf(l.arrange(sortOrders[0], false, filter)); got != want {
			t.Errorf("%q: %q, want %q", filter, got, want)
		}
	}
}

func TestTopRates(t *testing.T) {
	for v, want := range map[float64]string{0: "0", 0.25: "0.2", 9.96: "10.0", 123: "123", 12_345: "12k", 98_765_432: "99M"} {
		if got := formatRate(v); got != want {
			t.Errorf("%v: %s, want %s", v, got, want)
		}
	}
}

// press sends keys to m and returns what m then shows.
func press(m *model, keys ...tea.KeyPressMsg) string {
	for _, k := range keys {
		m.Update(k)
	}
	return m.View().Content
}

func topKey(r rune) tea.KeyPressMsg { return tea.KeyPressMsg{Code: r, Text: string(r)} }

func newTopPicture(t *testing.T) *model {
	t.Helper()
	m := &model{every: time.Second}
	fresh := newModel(newMeter(quietNode(t), time.Now()), time.Second, console.Palette{})
	*m = *fresh
	m.Update(tea.WindowSizeMsg{Width: 90, Height: 14})
	m.show(&snapshot{at: time.Now(), name: "me", peers: topThree})
	return m
}

// quietNode starts a node without beacons.
func quietNode(t *testing.T) *zyre.Node {
	t.Helper()
	node, err := zyre.Start(t.Context(), zyre.Config{Name: "me", Interface: "lo", BeaconPort: -1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = lifecycle.Leave(node) })
	return node
}

func TestTopPicture(t *testing.T) {
	m := newTopPicture(t)
	down, enter := tea.KeyPressMsg{Code: tea.KeyDown}, tea.KeyPressMsg{Code: tea.KeyEnter}
	shown := m.View().Content
	if lines := strings.Split(shown, "\n"); len(lines) != 14 || !strings.Contains(lines[2], "NAME") || !strings.Contains(lines[3], "Alice") {
		t.Fatalf("%d lines, want 14, the head third and Alice fourth:\n%s", len(lines), shown)
	}
	shown = press(m, down, enter)
	if !strings.Contains(shown, "role: bob-box") || strings.Count(shown, "\n") != 13 {
		t.Errorf("the second row's details are not there, in 14 lines:\n%s", shown)
	}
	press(m, topKey('s'), topKey('s'), topKey('s')) // sort by silence, which puts bob first
	if shown = m.View().Content; !strings.Contains(shown, "role: bob-box") || !strings.Contains(strings.Split(shown, "\n")[3], "bob") {
		t.Errorf("bob is no longer selected:\n%s", shown)
	}
	press(m, topKey('/'), topKey('c'), topKey('a'), topKey('r'), enter)
	if shown = m.View().Content; strings.Contains(shown, "Alice") || !strings.Contains(shown, "1 of 3 match") {
		t.Errorf("the filter does not hold:\n%s", shown)
	}
	press(m, topKey('p'))
	m.Update(tickMsg(time.Now()))
	if shown = m.View().Content; !strings.Contains(shown, "carol") || !strings.Contains(shown, "paused") {
		t.Errorf("the stopped picture has changed:\n%s", shown)
	}
	press(m, topKey('p'))
	m.Update(tickMsg(time.Now()))
	if shown = m.View().Content; strings.Contains(shown, "carol") {
		t.Errorf("the resumed screen still shows carol:\n%s", shown)
	}
	if cmd := m.key(topKey('q')); cmd == nil {
		t.Error("q does not quit")
	}
}
