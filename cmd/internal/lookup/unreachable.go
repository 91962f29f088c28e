package lookup

import (
	"fmt"
	"io"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/node/leaves"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// RunDoctor is the advice appended to warnings and errors about unreachable nodes.
const RunDoctor = "run zyre doctor to find the cause"

// Unreachable returns a sentence that names the pending nodes of an audience, or "" if there are none. role
// says why they matter, as in `in group "CHAT"`, and may be empty.
func Unreachable(node *zyre.Node, audience waitrule.Audience, role string) string {
	return Describe(hooks.Of(node).Discovery(true).Pending, audience, role)
}

// Describe is like Unreachable for a given list.
func Describe(pending []hooks.Pending, audience waitrule.Audience, role string) string {
	var certain, possible []string
	for i := range pending {
		switch p := &pending[i]; {
		case p.Kind == hooks.PendingHandshake: // it has no name, and may be a port scan
		case audience.Of(p) == waitrule.Yes:
			certain = append(certain, console.Escape(waitrule.Label(p)))
		case audience.Of(p) == waitrule.Maybe:
			possible = append(possible, console.Escape(waitrule.Label(p)))
		}
	}
	var parts []string
	add := func(labels []string, role string) {
		if len(labels) > 0 {
			parts = append(parts, waitrule.ListNodes(labels)+role)
		}
	}
	if role == "" {
		add(append(certain, possible...), "")
	} else {
		add(certain, " ("+role+")")
		add(possible, " (possibly "+role+")")
	}
	if len(parts) == 0 {
		return ""
	}
	return "cannot reach " + strings.Join(parts, " and ") + "; " + RunDoctor
}

// UnreachableMembers returns a sentence about the members of a group that node cannot reach, or "".
func UnreachableMembers(node *zyre.Node, group string) string {
	return Unreachable(node, InGroup(group), fmt.Sprintf("in group %q", group))
}

// UnreachableNodesOf returns a sentence about the nodes that are known to match who, and that node cannot
// reach, or "".
func UnreachableNodesOf(node *zyre.Node, who string) string {
	return Unreachable(node, Certain(Called(node, who)), fmt.Sprintf("also called %q", who))
}

// UnreachableSubscribers returns a sentence about the subscribers that node cannot reach, or "".
func UnreachableSubscribers(node *zyre.Node) string {
	return Unreachable(node, Subscribers, "a subscriber")
}

// UnreachableServers returns a sentence about the servers of a service that node cannot reach, or "".
func UnreachableServers(node *zyre.Node, service string) string {
	return Unreachable(node, InGroup(naming.ServiceGroup+service), "a server for it")
}

// UnreachableHint returns a suffix for an error about a recipient that was not found. It names the
// pending nodes of its audience, and is empty without any.
func UnreachableHint(node *zyre.Node, audience waitrule.Audience) string {
	if text := Unreachable(node, audience, ""); text != "" {
		return "; " + text
	}
	return ""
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

// Warn writes a warning to w, unless text is empty.
//
//go:noinline // saves space
func Warn(w io.Writer, text string) {
	if text != "" {
		_, _ = fmt.Fprintf(w, "zyre: warning: %s\n", text)
	}
}

// LeafHint returns a suffix for an error about a node that was not found. It is empty unless node is a leaf.
func LeafHint(node *zyre.Node) string { return leaves.Hint(hooks.Of(node).IsLeaf) }
