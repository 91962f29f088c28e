package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestPeersAreAnnouncedOnce(t *testing.T) {
	c, out := newTestSession(t)
	bob := talk.Who{Node: zyre.ID{1}, Name: "bob"}
	for _, tt := range []struct {
		event zyre.Event
		want  string
	}{
		{zyre.Event{Kind: zyre.Silent}, ""},
		{zyre.Event{Kind: zyre.Enter}, "bob is here, not in your rooms"},
		{zyre.Event{Kind: zyre.Join, Group: content.Prefix + "/"}, ""},
		{zyre.Event{Kind: zyre.Join, Group: "TEA"}, ""},
		{zyre.Event{Kind: zyre.Join, Group: "CHAT"}, "bob joined CHAT"},
		{zyre.Event{Kind: zyre.Join, Group: "CHAT"}, ""},
		{zyre.Event{Kind: zyre.Join, Group: content.Prefix + "/"}, "bob is sharing files. To receive them, restart the chat with --inbox DIR."},
		{zyre.Event{Kind: zyre.Join, Group: content.Prefix + "/"}, ""},
		{zyre.Event{Kind: zyre.Leave, Group: "CHAT"}, "bob left CHAT"},
		{zyre.Event{Kind: zyre.Leave, Group: "CHAT"}, ""},
		{zyre.Event{Kind: zyre.Evasive}, "bob is quiet; checking the connection"},
		{zyre.Event{Kind: zyre.Silent}, "bob is not responding"},
		{zyre.Event{Kind: zyre.Exit, Reason: zyre.ReasonExpired, Lost: 1}, "bob timed out; 1 of your messages may be lost"},
		{zyre.Event{Kind: zyre.Exit}, ""},
	} {
		out.Reset()
		tt.event.Peer = bob.Node
		c.onNodeEvent(&tt.event, bob)
		if got := strings.Trim(out.String(), "* \n"); got != tt.want {
			t.Errorf("%v %s: got %q, want %q", tt.event.Kind, tt.event.Group, got, tt.want)
		}
	}
}

func TestLostMessagesAreMentionedOnlyIfTheyMatter(t *testing.T) {
	for _, tt := range []struct {
		peer announcedPeer
		exit zyre.Event
		want string
	}{
		{announcedPeer{}, zyre.Event{Reason: "new reason"}, "is gone: new reason"},
		{announcedPeer{}, zyre.Event{Reason: zyre.ReasonGoodbye, Lost: 2}, "said goodbye"},
		{announcedPeer{catchesUp: true}, zyre.Event{Reason: zyre.ReasonExpired, Lost: 2}, "timed out"},
	} {
		if got := tt.peer.exitNotice(&tt.exit); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}
