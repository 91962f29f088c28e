package transfer

import (
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestALostPublisherMayHaveMoreFiles(t *testing.T) {
	ann, other := zyre.ID{1}, zyre.ID{2}
	expired := zyre.Event{Kind: zyre.Exit, Peer: ann, Reason: zyre.ReasonExpired}
	for name, tc := range map[string]struct {
		events []zyre.Event
		peers  []zyre.Peer
		isLost bool
	}{
		"connected":   {peers: []zyre.Peer{{ID: ann, State: zyre.Ready}}},
		"silent":      {peers: []zyre.Peer{{ID: ann, State: node.StateSilent}}, isLost: true},
		"goodbye":     {events: []zyre.Event{{Kind: zyre.Exit, Peer: ann, Reason: zyre.ReasonGoodbye}}},
		"expired":     {events: []zyre.Event{expired, {Kind: zyre.Enter, Peer: other, Name: "bob"}}, isLost: true},
		"reconnected": {events: []zyre.Event{expired, {Kind: zyre.Enter, Peer: ann}}},
		"restarted":   {events: []zyre.Event{expired, {Kind: zyre.Enter, Peer: other, Name: "ann"}}},
		"unrelated": {
			events: []zyre.Event{{Kind: zyre.Exit, Peer: other, Reason: zyre.ReasonExpired}},
			peers:  []zyre.Peer{{ID: other, State: node.StateSilent}},
		},
	} {
		var s senders
		s.noteFile(&content.Event{Kind: content.Delivered, Peer: ann, Name: "ann"})
		for _, ev := range tc.events {
			s.notePeer(&ev)
		}
		if err := s.err(tc.peers); (err != nil) != tc.isLost {
			t.Errorf("%s: the error is %v", name, err)
		}
	}
}
