package lookup

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/diagnosis"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/zyre"
)

// maxListed limits how many nodes a warning lists.
const maxListed = 3

// RunDoctor is the advice appended to warnings and errors about unreachable nodes.
const RunDoctor = "run zyre doctor to find the cause"

// Unreachable lists the nodes that a message would miss because the network prevents them from
// connecting. It excludes nodes in other clusters or with different security settings.
type Unreachable struct {
	Members []string // their HELLO shows that the message is meant for them
	Unknown []string // only a beacon, gossip or a relay has announced them, without their groups
}

// FindUnreachable returns the unreachable nodes of a report. isMember reports whether the message
// is meant for a node that is in these groups.
func FindUnreachable(r *zyre.Report, isMember func(groups []string) bool) Unreachable {
	var u Unreachable
	peers := map[zyre.ID]*zyre.PeerReport{}
	for i := range r.Peers {
		peers[r.Peers[i].ID] = &r.Peers[i]
	}
	for _, f := range r.Findings {
		p := peers[f.Peer]
		if p == nil || f.Severity != zyre.Problem || !slices.Contains(diagnosis.UnreachableCodes, f.Code) {
			continue
		}
		hasExited := f.Code == diagnosis.Refused && len(p.Heard) == 0 // a gossip entry outlives a killed node
		switch {
		case p.ReachesUs && isMember(p.Groups):
			u.Members = append(u.Members, console.NameWithID(p.Name, p.ID))
		case !p.ReachesUs && !hasExited:
			u.Unknown = append(u.Unknown, nodeLabel(p))
		}
	}
	return u
}

// nodeLabel describes a node whose HELLO has not arrived.
func nodeLabel(p *zyre.PeerReport) string {
	label := "node " + console.ShortID(p.ID)
	if endpoints := slices.Concat(p.Targets, p.Hinted); len(endpoints) > 0 {
		label += " at " + console.Escape(strings.TrimPrefix(endpoints[0], "tcp://"))
	}
	return label
}

// Describe returns a sentence about u, or "" if it is empty. role says why the nodes matter, as in
// `in group "CHAT"`.
func (u Unreachable) Describe(role string) string {
	var parts []string
	if len(u.Members) > 0 {
		parts = append(parts, fmt.Sprintf("%s (%s)", ListNodes(u.Members), role))
	}
	if len(u.Unknown) > 0 {
		parts = append(parts, fmt.Sprintf("%s (possibly %s)", ListNodes(u.Unknown), role))
	}
	if len(parts) == 0 {
		return ""
	}
	return "cannot reach " + strings.Join(parts, " and ") + "; " + RunDoctor
}

// UnreachableMembers returns a sentence about the members of a group that node cannot reach, or "".
func UnreachableMembers(node *zyre.Node, group string) string {
	report := node.Diagnose()
	isGroup := func(g string) bool { return g == group || SameName(g, group) }
	u := FindUnreachable(&report, func(groups []string) bool { return slices.ContainsFunc(groups, isGroup) })
	return u.Describe(fmt.Sprintf("in group %q", group))
}

// UnreachableServers returns a sentence about the servers of a service that node cannot reach, or "".
func UnreachableServers(node *zyre.Node, service string) string {
	report := node.Diagnose()
	isServer := func(groups []string) bool { return slices.Contains(groups, naming.ServiceGroup+service) }
	return FindUnreachable(&report, isServer).Describe("a server for it")
}

// NoServer returns a sentence that reports that no peer offers a service, with the likely cause.
func NoServer(node *zyre.Node, service string) string {
	advice := UnreachableServers(node, service)
	switch {
	case advice != "":
	case len(node.Peers()) == 0:
		advice = "no other nodes were found; if one is running, " + RunDoctor
	default:
		advice = `"zyre services" lists the available services`
	}
	return fmt.Sprintf("no node offers %q; %s%s", service, advice, LeafHint(node))
}

// ListNodes lists the first few labels, followed by the number of remaining ones.
func ListNodes(labels []string) string {
	if more := len(labels) - maxListed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(labels[:maxListed], ", "), more)
	}
	return strings.Join(labels, ", ")
}

// Warn writes a warning to w, unless text is empty.
func Warn(w io.Writer, text string) {
	if text != "" {
		_, _ = fmt.Fprintf(w, "zyre: warning: %s\n", text)
	}
}
