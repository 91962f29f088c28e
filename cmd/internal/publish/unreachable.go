package publish

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/waitrule"
	"github.com/zyremesh/go-zyre/zyre"
)

// errNobody means that no receiver has subscribed to the files.
var errNobody = errors.New("nobody is receiving")

// isAudience reports whether the files are meant for a node that is in these groups.
func (p *Job) isAudience(groups []string) bool {
	isTarget := func(group string) bool { return group == "" || slices.Contains(groups, group) }
	return slices.Contains(groups, rollout.OffersGroup) && slices.ContainsFunc(p.Groups, isTarget)
}

// unreachable returns a sentence about the receivers that have not entered, if there are any.
func (p *Job) unreachable(node *zyre.Node) (sentences []string) {
	waitrule.WarnOfMissingLeaves(node)
	if text := lookup.Unreachable(node, p.receivers(node), "a receiver"); text != "" {
		sentences = append(sentences, text)
	}
	return sentences
}

// unreached adds a sentence about the peers that have not opened a file connection to that of unreachable.
func (p *Job) unreached(node *zyre.Node) []string {
	sentences := p.unreachable(node)
	var absent []string
	for _, r := range p.absentReceivers(node) {
		absent = append(absent, console.NameWithID(r.Name, r.ID))
	}
	if len(absent) > 0 {
		sentences = append(sentences, fmt.Sprintf("%s (running zyre receive) did not connect to fetch the files; %s", waitrule.ListNodes(absent), lookup.RunDoctor))
	}
	return sentences
}

// reportUnreached warns about the receivers that the files cannot reach, and returns the result
// of the command. If nobody has subscribed, these receivers are the error.
func (p *Job) reportUnreached(node *zyre.Node, result error) error {
	p.warnOfShortfalls()
	sentences := p.unreached(node)
	if last := len(sentences) - 1; last >= 0 && errors.Is(result, errNobody) {
		result = fmt.Errorf("waited %v: %s", p.Wait, sentences[last])
		sentences = sentences[:last]
	}
	for _, text := range sentences {
		lookup.Warn(p.Stderr, text)
	}
	lacksDevices := result != nil && p.expectsDevices()
	if lacksDevices || errors.Is(result, errNobody) {
		result = fmt.Errorf("%w%s", result, lookup.LeafHint(node))
	}
	return result
}

// warnWhileStaying prints the warnings of reportUnreached once during a run with --stay, because
// such a run does not finish by itself.
func (p *Job) warnWhileStaying(node *zyre.Node, s *publicationState, out *transfer.Printer) {
	isDue := p.Stay && !s.warned && !s.connecting
	if !isDue || time.Since(p.results.Began) < p.Wait || !p.judge().IsFinal {
		return
	}
	s.warned = true
	for _, text := range p.unreached(node) {
		out.Clear()
		lookup.Warn(p.Stderr, text)
	}
}
