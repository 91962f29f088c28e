package lookup

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestCalledRecognizesAPendingNode(t *testing.T) {
	id := zyre.ID{0xAB, 0xCD, 0xEF}
	bob := hooks.Pending{ID: id, HasHello: true, Name: "bob"}
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node := meshtest.AddHost(lan, "command").Mesh.Node()
		for name, c := range map[string]struct {
			who     string
			pending hooks.Pending
			want    Match
		}{
			"name":                  {"bob", bob, Yes},
			"other name":            {"ann", bob, No},
			"name before HELLO":     {"bob", hooks.Pending{ID: id}, Maybe},
			"prefix":                {"ABCD", bob, Yes},
			"prefix in lower case":  {"abcd", bob, Yes},
			"prefix too short":      {"ABC", bob, No},
			"ID before HELLO":       {strings.ToLower(id.String()), hooks.Pending{ID: id}, Yes},
			"other ID before HELLO": {zyre.ID{1}.String(), hooks.Pending{ID: id}, No},
			"ID of an address":      {id.String(), hooks.Pending{}, Maybe},
			"topic filters":         {"bob", hooks.Pending{Kind: hooks.PendingFilters, ID: id}, No},
		} {
			if got := Called(node, c.who)(&c.pending); got != c.want {
				t.Errorf("%s: the match is %d, want %d", name, got, c.want)
			}
		}
	})
}
