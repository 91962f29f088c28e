package chat

import (
	"io"
	"maps"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestOnlyOwnGroupsCountUnreadShouts(t *testing.T) {
	c := &chat{
		node: zyretest.Start(t, zyre.Config{Groups: []string{"CHAT", "TEA"}}), group: "CHAT",
		screen: &plainScreen{out: io.Discard}, out: cli.NewPrinter(io.Discard, false), unread: map[string]int{},
	}
	for _, group := range []string{"CHAT", "TEA", "made up by a peer"} {
		c.handleEvent(&zyre.Event{Kind: zyre.Shout, Group: group, Frames: [][]byte{[]byte("hi")}})
	}
	if !maps.Equal(c.unread, map[string]int{"TEA": 1}) {
		t.Errorf("unread: %v", c.unread)
	}
}
