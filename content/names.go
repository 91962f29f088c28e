package content

import (
	"cmp"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/link/loopback"
	"github.com/zyremesh/go-zyre/internal/link/zone"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// A node announces its FILEMQ servers by joining groups. Each group name consists of one of these
// prefixes, followed by the server's endpoint as tcp://host:port. If the host is *, peers use the
// address of the node itself.
const (
	Prefix      = "X-FILEMQ "        // the server for files published to all peers
	GroupPrefix = "X-FILEMQ-GROUPS " // the server for files published to groups
)

// announcesServer reports whether a group is the announcement of a server.
func announcesServer(group string) bool {
	return strings.HasPrefix(group, Prefix) || strings.HasPrefix(group, GroupPrefix)
}

// groupDirOf returns the directory for a group's files, in stores and virtual paths: @ followed by the
// group name. Bytes other than letters, digits, - and _ are encoded as %XX.
func groupDirOf(group string) (string, error) {
	if group == "" || len(group) > 255 {
		return "", zyre.ErrInvalidGroup
	}
	var b strings.Builder
	b.WriteByte('@')
	for i := range len(group) {
		c := group[i]
		isDigit := c >= '0' && c <= '9'
		isLower := c >= 'a' && c <= 'z'
		isUpper := c >= 'A' && c <= 'Z'
		if isDigit || isLower || isUpper || c == '-' || c == '_' {
			b.WriteByte(c)
		} else {
			fmt.Fprintf(&b, "%%%02X", c)
		}
	}
	if b.Len() > engine.MaxSegment {
		return "", fmt.Errorf("content: group name %.20q… is too long for a directory name", group)
	}
	return b.String(), nil
}

// isGroupName reports whether a name in a store is that of a file for a group.
func isGroupName(name string) bool { return strings.HasPrefix(name, "@") }

// storeName returns the name of a file in a store.
func storeName(group, name string) (string, error) {
	if group == "" {
		if isGroupName(name) {
			return "", fmt.Errorf("%w: %q begins with @, which is reserved for groups", engine.ErrName, name)
		}
		return name, nil
	}
	groupDir, err := groupDirOf(group)
	return groupDir + "/" + name, err
}

// announced returns the endpoint that a peer announces for its server, or "".
func announced(p *zyre.Peer, prefix string) string {
	i := slices.IndexFunc(p.Groups, func(g string) bool { return strings.HasPrefix(g, prefix) })
	if i < 0 {
		if prefix == Prefix {
			return p.Headers[Header]
		}
		return ""
	}
	return endpointOf(p, strings.TrimPrefix(p.Groups[i], prefix))
}

// endpointOf replaces the * in an endpoint with the peer's host. It returns "" if the result would be
// invalid.
func endpointOf(p *zyre.Peer, endpoint string) string {
	port, ok := strings.CutPrefix(endpoint, "tcp://*:")
	if !ok {
		return endpoint
	}
	ep, err := zre.ParseEndpoint(zone.Strip(p.Endpoint))
	if _, bad := strconv.ParseUint(port, 10, 16); err != nil || bad != nil {
		return ""
	}
	return "tcp://" + net.JoinHostPort(ep.Host, port)
}

// serverOf returns the endpoint to dial for a peer's server, or "". own lists the endpoints of this
// node. If a peer on another host announces a loopback address, its own host is used instead.
func serverOf(p *zyre.Peer, prefix string, own []string) string {
	endpoint := announced(p, prefix)
	server, err := zre.ParseEndpoint(endpoint)
	if err != nil || !loopback.MayBe(server) || isOnThisHost(p, own) {
		return endpoint
	}
	return endpointOf(p, fmt.Sprintf("tcp://*:%d", server.Port))
}

// isOnThisHost reports whether a peer was reached at a loopback address, or at the host of an
// endpoint in own.
func isOnThisHost(p *zyre.Peer, own []string) bool {
	reached, err := zre.ParseEndpoint(zone.Strip(p.Endpoint))
	if err != nil {
		return false
	}
	return loopback.MayBe(reached) || slices.ContainsFunc(own, func(endpoint string) bool {
		ours, err := zre.ParseEndpoint(endpoint)
		return err == nil && ours.Host == reached.Host
	})
}

// groupOf undoes groupDirOf. A name that this cannot have returned stands for itself.
func groupOf(groupDir string) string {
	escaped := strings.TrimPrefix(groupDir, "@")
	group, _ := url.PathUnescape(escaped)
	return cmp.Or(group, escaped)
}
