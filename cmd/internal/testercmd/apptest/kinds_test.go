package apptest

import (
	"strings"
	"testing"
)

func TestParseKinds(t *testing.T) {
	const all = "split,cut,loss,slow,freeze,kill,address"
	for _, c := range []struct {
		list  string
		hosts int
		want  string
	}{
		{"all", 2, all},
		{"all", 1, "loss,slow,freeze,kill,address"},
		{"latency,all", 2, all + ",delay"},
		{"power-cuts,restarts,all,reset", 2, all + ",reset,restart,power"},
		{"none", 3, "none"},
		{"kill, Split,kill", 3, "split,kill"},
		{"splits,one-way cuts,losses,slow-links,freezes,crashes,new_addresses", 3, all},
		{"Partitions,Cuts,SlowLinks,Kills", 3, "split,cut,slow,kill"},
		{"island,one-way,sleep,crash", 3, "split,cut,freeze,kill"},
	} {
		kinds, err := ParseKinds(c.list, c.hosts)
		if got := FormatKinds(kinds); err != nil || got != c.want {
			t.Errorf("%q on %d hosts: %s, %v; want %s", c.list, c.hosts, got, err, c.want)
		}
	}
	for list, want := range map[string]string{"flood": all, "": all, "kill,": all, "split": "needs at least two hosts"} {
		if _, err := ParseKinds(list, 1); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want an error with %q", list, err, want)
		}
	}
}
