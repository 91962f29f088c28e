//go:build long && unix

package letterscmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestPostToAMemberWhoseNodeHasAnotherName(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "sensor call inbox\n* serve inbox", "gw", "s1 sensor")
	m := newMesh(t)
	m.want(cli.ExitOK, "stays in the box", "post", "s1", "--roster", r.Dir("s1"), "--wait", "1ms", "gw", "first")
	if l := m.awaitListed("s1", func(listed) bool { return true }); l.Member != "gw" || l.Peer != "" {
		t.Errorf("the letter is listed as %+v", l)
	}
	gw := m.inbox("kitchen", "gw", "--roster", r.Dir("gw"), "--", "sh", "-c", "echo $ZYRE_PEER_MEMBER $ZYRE_PEER_ROLES ${#ZYRE_PEER_KEY}")
	const answer = "delivered: s1 sensor 40"
	m.want(cli.ExitOK, answer, "post", "s1", "--roster", r.Dir("s1"), "--wait", "30s", "gw", "second")
	gw.Want("first")
	m.want(cli.ExitFailure, `owner may not call "inbox"`, "post", "owner", "--roster", r.Dir("owner"), "gw", "third")

	// The same holds while other programs have the boxes open.
	m.inbox("s1", "s1", "--roster", r.Dir("s1"))
	m.want(cli.ExitOK, answer, "post", "s1", "--roster", r.Dir("s1"), "--wait", "30s", "gw", "fourth")
	m.want(cli.ExitFailure, `gw may not call "inbox"`, "post", "gw", "--roster", r.Dir("gw"), "s1", "fifth")
	m.want(cli.ExitFailure, `owner may not serve "print"`, "inbox", "owner", "--roster", r.Dir("owner"), "--service", "print")
}
