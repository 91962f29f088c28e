package lookup

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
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
			want    waitrule.Match
		}{
			"name":                  {"bob", bob, waitrule.Yes},
			"other name":            {"ann", bob, waitrule.No},
			"name before HELLO":     {"bob", hooks.Pending{ID: id}, waitrule.Maybe},
			"prefix":                {"ABCD", bob, waitrule.Yes},
			"prefix in lower case":  {"abcd", bob, waitrule.Yes},
			"prefix too short":      {"ABC", bob, waitrule.No},
			"ID before HELLO":       {strings.ToLower(id.String()), hooks.Pending{ID: id}, waitrule.Yes},
			"other ID before HELLO": {zyre.ID{1}.String(), hooks.Pending{ID: id}, waitrule.No},
			"ID of an address":      {id.String(), hooks.Pending{}, waitrule.Maybe},
			"topic filters":         {"bob", hooks.Pending{Kind: hooks.PendingFilters, ID: id}, waitrule.No},
		} {
			if got := Called(node, c.who)(&c.pending); got != c.want {
				t.Errorf("%s: the match is %d, want %d", name, got, c.want)
			}
		}
	})
}
