package bridge_test

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestAMemberWithALowLimitMissesOnlyItsOwnShouts(t *testing.T) {
	long.Only(t)
	t.Parallel()
	hub := startServer(t, 0)
	berlin := startSite(t, bridge.Config{URL: hub.ClientURL(), Site: "berlin", Groups: []string{"CHAT"}})
	member := zyretest.Start(t, zyre.Config{Groups: []string{"CHAT"}})
	guest := zyretest.Start(t, zyre.Config{Groups: []string{"CHAT"}, Limits: zyre.Limits{Message: 32}}, member)
	br, err := bridge.Connect(t.Context(), zyretest.Start(t, zyre.Config{}, member, guest),
		bridge.Config{URL: hub.ClientURL(), Site: "paris", Groups: []string{"CHAT"}})
	if err != nil {
		t.Fatal(err)
	}
	defer meshtest.Close(t, br)
	paris := &site{member: member, bridges: []*bridge.Bridge{br}}
	paris.listen(t)
	zyretest.Wait(t, func() bool { return berlin.acts() && paris.acts() }, "no bridge acts")
	berlin.say(t, strings.Repeat("x", 100_000))
	zyretest.Wait(t, func() bool { return paris.count() == 1 }, "the other member does not get the shout")
}
