package publishcmd

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/app/rollout"
	"github.com/zyremesh/go-zyre/zyre"
)

// selectiveHeader marks a receiver with --from. It connects only to the publishers that it lists,
// so the others must not blame the network for its absence.
const selectiveHeader = "X-SELECTIVE"

// errNobody is the cause of a publication that no receiver has subscribed to.
var errNobody = errors.New("nobody receives")

// isAudience reports whether the files are meant for a node that is in these groups.
func (p *publishJob) isAudience(groups []string) bool {
	isTarget := func(group string) bool { return group == "" || slices.Contains(groups, group) }
	return slices.Contains(groups, rollout.OffersGroup) && slices.ContainsFunc(p.groups, isTarget)
}

// unreached returns a sentence for each kind of receiver that the files cannot reach: nodes that
// have not entered, and peers that have not opened a file connection.
func (p *publishJob) unreached(node *zyre.Node) (sentences []string) {
	report := node.Diagnose()
	if text := lookup.FindUnreachable(&report, p.isAudience).Describe("a receiver"); text != "" {
		sentences = append(sentences, text)
	}
	var absent []string
	for _, peer := range node.Peers() {
		part := peer.Headers[rollout.Header]
		takesAll := (part == rollout.Stores || part == rollout.Runs) && peer.Headers[selectiveHeader] == ""
		if takesAll && p.isAudience(peer.Groups) && !p.tracker.HasConnected(&peer) {
			absent = append(absent, console.NameWithID(peer.Name, peer.ID))
		}
	}
	if len(absent) > 0 {
		sentences = append(sentences, fmt.Sprintf("%s (running zyre receive) did not connect to fetch the files; %s. "+
			"A receiver of an older release needs all TCP ports of this host to be open", lookup.ListNodes(absent), lookup.RunDoctor))
	}
	return sentences
}

// reportUnreached warns about the receivers that the files cannot reach, and returns the result
// of the command. If nobody has subscribed, these receivers are the error.
func (p *publishJob) reportUnreached(node *zyre.Node, result error) error {
	sentences := p.unreached(node)
	if last := len(sentences) - 1; last >= 0 && errors.Is(result, errNobody) {
		result = fmt.Errorf("waited %v: %s", p.wait, sentences[last])
		sentences = sentences[:last]
	}
	for _, text := range sentences {
		lookup.Warn(p.stderr, text)
	}
	return result
}

// warnWhileStaying gives the warnings of reportUnreached once with --stay, which has no end to
// give them at.
func (p *publishJob) warnWhileStaying(node *zyre.Node, s *publicationState, out *transferPrinter) {
	hasSettled := !s.meeting && time.Since(s.since) >= p.wait+s.connectTime
	if !p.keepRunning || s.warned || !hasSettled {
		return
	}
	s.warned = true
	for _, text := range p.unreached(node) {
		out.clear()
		lookup.Warn(p.stderr, text)
	}
}
