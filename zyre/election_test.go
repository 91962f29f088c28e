package zyre

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// leads waits until all nodes have the same leader of group, and returns it.
func leads(t *testing.T, group string, nodes ...*Node) (leader ID) {
	t.Helper()
	check.Eventually(t, "one leader of "+group, func() bool {
		<-time.After(10 * time.Millisecond)
		synctest.Wait()
		first, ok := nodes[0].Leader(group)
		for _, n := range nodes {
			if id, there := n.Leader(group); !ok || !there || id != first {
				return false
			}
		}
		leader = first
		return true
	})
	return leader
}

// The contender with the lowest ID leads. After it is closed and the next one is killed,
// all others follow the third.
func TestElection(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		var nodes []*Node
		for i := range 5 {
			cfg := Config{Name: fmt.Sprint("n", i), ID: ID{byte(0x10 * (5 - i))}, Contest: []string{"G"}}
			if i == 4 {
				cfg.Contest, cfg.Groups = nil, []string{"G"}
			}
			nodes = append(nodes, l.start(t, cfg))
		}
		first, second := nodes[3], nodes[2]
		if got := leads(t, "G", nodes...); got != first.ID() {
			t.Fatalf("%s leads, not the lowest that stands", got)
		}
		for _, n := range nodes {
			ev := until(t, n, "LEADER", func(ev *Event) bool { return ev.Kind == Leader })
			if ev.Peer != first.ID() || ev.Name != "n3" || ev.Group != "G" {
				t.Errorf("%s got %s", n.Name(), &ev)
			}
		}
		if groups := nodes[0].Groups(); len(groups) != 1 || groups[0] != "G" {
			t.Errorf("a contender is in %v", groups)
		}
		began := time.Now()
		send(t, first.Close(t.Context()))
		if got := leads(t, "G", nodes[0], nodes[1], nodes[2], nodes[4]); got != second.ID() {
			t.Errorf("%s leads after the leader has left", got)
		}
		l.kill(second)
		if got := leads(t, "G", nodes[0], nodes[1], nodes[4]); got != nodes[1].ID() {
			t.Errorf("%s leads after the leader was killed", got)
		}
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("two successions took %s", took)
		}
		if id, ok := nodes[0].Leader("OTHER"); ok || !id.IsZero() {
			t.Errorf("%s leads a group without members", id)
		}
	})
}

func TestContestIsChecked(t *testing.T) {
	if _, err := Start(t.Context(), Config{Contest: []string{"G", ""}, Interface: "lo", BeaconPort: -1}); !errors.Is(err, ErrInvalidGroup) ||
		!strings.Contains(err.Error(), "Config.Contest[1]") {
		t.Errorf("an empty group is contested: %v", err)
	}
}
