package meshcmd

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestLeavesAreMarkedAndListedLast(t *testing.T) {
	var text strings.Builder
	peers := []zyre.Peer{{Name: "b", Leaf: true}, {Name: "gateway"}, {Name: "a", Leaf: true}}
	if err := writePeers(&text, zyretest.Start(t, zyre.Config{}), peers); err != nil {
		t.Fatal(err)
	}
	var cells []string
	for line := range strings.Lines(text.String()) {
		cells = append(cells, strings.Fields(line)[1:3]...)
	}
	if strings.Join(cells, " ") != "NAME KIND gateway - a leaf b leaf" {
		t.Errorf("the table is\n%s", &text)
	}
}
