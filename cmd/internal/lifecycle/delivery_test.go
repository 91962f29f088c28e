package lifecycle

import (
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

// Whispers after the command's own message do not count as its losses. While SendTo is running, however,
// any of them may be that message.
func TestDeliveryCountsOnlyLossesThatMayBeItsOwn(t *testing.T) {
	peer := zyre.Peer{ID: zyre.ID{1}}
	for _, c := range []struct {
		name              string
		exitsWhileSending bool
		later, lost, want int
	}{
		{name: "its own message", lost: 1, want: 1},
		{name: "only later messages", later: 2, lost: 2, want: 0},
		{name: "its own and later messages", later: 2, lost: 3, want: 1},
		{name: "before SendTo returns", exitsWhileSending: true, lost: 1, want: 1},
	} {
		var d Delivery
		sent := zyre.Message{Sent: true, Peer: peer.ID}
		exit := &zyre.Event{Kind: zyre.Exit, Peer: peer.ID, Lost: c.lost}
		err := d.SendTo(peer, func() error {
			d.noteMessage(sent)
			if c.exitsWhileSending {
				d.noteEvent(exit)
			}
			return nil
		})
		for range c.later {
			d.noteMessage(sent)
		}
		if !c.exitsWhileSending {
			d.noteEvent(exit)
		}
		if got := d.TakeLost(); got != c.want || err != nil {
			t.Errorf("%s: %d messages are lost, want %d: %v", c.name, got, c.want, err)
		}
	}
}
