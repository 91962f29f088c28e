package lookup

import (
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// PeerVariables returns the environment variables that describe the authenticated identity of a
// peer to a command. Unknown values are set to "", so that none is inherited.
func PeerVariables(node *zyre.Node, key curve.Key) []string {
	member, _ := hooks.Guard(node).Policy().Member(key)
	text := ""
	if !key.IsZero() {
		text = key.String()
	}
	return []string{
		"ZYRE_PEER_KEY=" + text,
		"ZYRE_PEER_MEMBER=" + console.Escape(member.Name),
		"ZYRE_PEER_ROLES=" + strings.Join(member.Roles, ","),
	}
}
