package chatcmd

import (
	"strings"
	"testing"
)

func TestKickDismissesOnlyTheGuest(t *testing.T) {
	w := newTestWindow(t, 120, 12)
	c := &chat{talk: w.talk, seat: w.talk.Host(), node: w.talk.Node(), display: w.feed}
	_, err := w.talk.Admit(strings.Repeat("b", 32), "Mia Lee")
	must(t, err)
	c.kick("ann")
	c.kick(`"mia lee"`)
	w.want("“ann” is not the name or ID of one of your guests", "Mia Lee is dismissed")
	if people := c.seat.People(); len(people) != 1 || people[0].Name != "Mia" {
		t.Errorf("these stay: %v", people)
	}
}
