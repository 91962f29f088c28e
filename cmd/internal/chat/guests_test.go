package chat

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestKickDismissesOnlyTheGuest(t *testing.T) {
	c, out := newTestSession(t)
	_, err := c.talk.Admit(strings.Repeat("b", 32), "Mia Lee")
	check.NoError(t, err)
	c.kick("ann")
	c.kick(`"mia lee"`)
	for _, want := range []string{"“ann” is not the name or ID of one of your guests", "Mia Lee was removed from the chat"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing from %q", want, out)
		}
	}
	if people := c.seat.People(); len(people) != 1 || people[0].Name != "Mia" {
		t.Errorf("remaining people: %v", people)
	}
}
