//go:build unix

package content_test

import (
	"strconv"
	"testing"

	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
)

// archiveOfMirrors returns an archive, and a node that mirrors for each of the members.
func archiveOfMirrors(t *testing.T, members ...string) (*content.Content, []zyre.Peer) {
	m, r := newRoster(t, firmwareRules+"sensor publish firmware/*\n")
	owner := m.member(r.Config(meshtest.Owner), archiving(""))
	var peers []zyre.Peer
	for _, member := range members {
		cfg := r.Config(member)
		cfg.Headers = map[string]string{naming.MirrorHeader: "host"}
		peers = append(peers, owner.awaitPeer(m.start(cfg)))
	}
	return owner.Content, peers
}

func TestModesOfDeniedNamesAreNotRemembered(t *testing.T) {
	c, peers := archiveOfMirrors(t, "gw")
	content.NoteModes(c, peers[0], "755/644", "firmware/a", "denied/a")
	for name, want := range map[string]int64{"firmware": 0o755, "firmware/a": 0o644, "denied": 0, "denied/a": 0} {
		check.Equal(t, name, content.AnnouncedMode(c, peers[0], name), want)
	}
}

func TestTheNodesOfAKeyShareTheLimitOnAnnouncedModes(t *testing.T) {
	long.Only(t)
	c, peers := archiveOfMirrors(t, "gw", "gw", "s1")
	names := make([]string, content.MaxAnnouncedModes*6/10)
	for i := range names {
		names[i] = "firmware/" + strconv.Itoa(i)
	}
	remembers := func(p zyre.Peer) bool { return content.AnnouncedMode(c, p, names[0]) != 0 }
	content.NoteModes(c, peers[0], "644", names...)
	content.NoteModes(c, peers[2], "644", names...)
	check.Equal(t, "the tables of two keys", [2]bool{remembers(peers[0]), remembers(peers[2])}, [2]bool{true, true})
	content.NoteModes(c, peers[1], "644", names...)
	check.Equal(t, "the largest table of the key", remembers(peers[0]), false)
	check.Equal(t, "the other tables", [2]bool{remembers(peers[1]), remembers(peers[2])}, [2]bool{true, true})
}
