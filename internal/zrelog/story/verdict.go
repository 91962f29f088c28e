package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zre"
)

// Verdict is the overall state of the mesh.
type Verdict struct {
	State State  // Connected: all is well; Quiet: a small problem; Missing: a problem; Unknown: no nodes
	Sign  string // ok, one, split, off
	Title string
	// Detail contains {clock:MS} and {ago:MS} placeholders, with times in Unix milliseconds, so
	// that a page can keep them up to date.
	Detail string
	Nodes  []zre.ID // the nodes concerned; empty for a partition
}

// Verdict returns the overall state. Set past to get its texts in the past tense. It ignores the
// dismissed nodes while they are missing.
func (s *Story) Verdict(past bool, dismissed ...zre.ID) Verdict {
	v := s.verdict(past, dismissed)
	var names []string
	for _, n := range s.order {
		if n.isOutOfSight() {
			names = append(names, n.title())
		}
	}
	if len(names) == 0 {
		return v
	}
	unknown := fmt.Sprintf("No reports about %s since the collector started at {clock:%d}.", some(names), ms(s.started))
	switch v.State {
	case Unknown:
		v.Title = "No node has reported yet"
		v.Detail = unknown
	case Connected:
		v.Title = "No known problem"
		v.Detail = unknown
	default:
		v.Detail = strings.TrimSpace(v.Detail) + " " + unknown
	}
	return v
}

// isOutOfSight reports whether the state of n was known once, but has not been since the collector started.
func (n *node) isOutOfSight() bool { return n.state == Unknown && n.known != 0 }

// verdict returns the overall state of the nodes whose states are known.
func (s *Story) verdict(past bool, dismissed []zre.ID) Verdict {
	is, are, see := "is", "are", "see"
	if past {
		is = "was"
		are = "were"
		see = "saw"
	}
	var bad []*node
	here := 0
	for _, n := range s.order {
		switch n.state {
		case Silent, Missing:
			if n.state == Silent || !slices.Contains(dismissed, n.id) {
				bad = append(bad, n)
			}
		case Connected, Quiet:
			here++
		}
	}
	switch {
	case here+len(bad) == 0 && past:
		return Verdict{State: Unknown, Sign: "off", Title: "No nodes are known at this time", Detail: "The log has no record of any " +
			"node being online."}
	case here+len(bad) == 0:
		return Verdict{State: Unknown, Sign: "off", Title: "No nodes yet", Detail: "The collector is running and " +
			"waiting for the first node to report."}
	case s.split != 0:
		return s.partitionVerdict(past, is)
	case len(bad) > 0:
		return badVerdict(bad, s.others(here, is, are, see), is, are)
	case len(s.doubts) > 0:
		return s.doubtVerdict(past)
	}
	v := Verdict{State: Connected, Sign: "ok", Title: map[bool]string{false: "All is well", true: "All was well"}[past]}
	switch {
	case here == 1:
		v.Detail = fmt.Sprintf("Only one node %s online.", is)
	case !s.allSee():
		v.Detail = fmt.Sprintf("%d nodes. Not all of them have reported which peers they %s.", here, see)
	case here == 2:
		v.Detail = fmt.Sprintf("2 nodes, and they %s each other.", see)
	default:
		v.Detail = fmt.Sprintf("%d nodes, and each %s all the others.", here, map[bool]string{false: "sees", true: "saw"}[past])
	}
	if row := s.lastChange(); row != nil {
		v.Detail += fmt.Sprintf(" Last change {ago:%d}: %s%s.", ms(row.At), row.Who(), row.What())
	}
	return v
}

func ms(ns int64) int64 { return ns / 1e6 }

func (s *Story) lastChange() *Row {
	for _, row := range slices.Backward(s.rows) {
		switch row.Kind {
		case Came, CameBack, WentAway, WentLost, NoAnswer, Restarted:
			return row
		}
	}
	return nil
}

func (s *Story) partitionVerdict(past bool, is string) Verdict {
	v := Verdict{State: Missing, Sign: "split", Title: fmt.Sprintf("The network %s split in %s", is, map[bool]string{true: "two", false: fmt.Sprint(len(s.parts))}[len(s.parts) == 2])}
	var sizes []string
	for _, part := range s.parts {
		sizes = append(sizes, usertext.Count(len(part), "node"))
	}
	v.Detail = fmt.Sprintf("%s %s not see each other. The partition began at {clock:%d}.", join(sizes), map[bool]string{false: "do", true: "did"}[past], ms(s.split))
	if !past {
		v.Detail += " All sides can still reach the collector."
		if len(s.parts) == 2 {
			v.Detail = strings.Replace(v.Detail, "All sides", "Both sides", 1)
		}
	}
	return v
}

func badVerdict(bad []*node, others, is, are string) Verdict {
	v := Verdict{State: Missing, Sign: "one"}
	first, last, silent, exited := bad[0].since, bad[0].since, 0, 0
	var names []string
	var heard int64
	for _, n := range bad {
		heard = max(heard, n.heard)
		v.Nodes = append(v.Nodes, n.id)
		names = append(names, n.title())
		first = min(first, n.since)
		last = max(last, n.since)
		if n.state == Silent {
			silent++
		}
		if n.hasExited {
			exited++
		}
	}
	word := "missing or not answering"
	switch silent {
	case 0:
		word = "missing"
	case len(bad):
		word = "not answering"
	}
	switch {
	case len(bad) == 1:
		n := bad[0]
		v.Title = fmt.Sprintf("%s %s %s", n.title(), is, word)
		v.Detail = fmt.Sprintf("Last heard about {clock:%d}, {ago:%[1]d}. %s", ms(n.heard), others)
		if n.state == Missing {
			v.Detail = causeOf(n.hasExited) + ". " + v.Detail
		}
	case exited == len(bad):
		v.Title = fmt.Sprintf("%s %s missing", usertext.Count(len(bad), "node"), are)
		v.Detail = fmt.Sprintf("%s: %s. %s", causeOf(true), some(names), others)
	case silent+exited == 0 && last-first < int64(mergeWindow):
		v.Title = usertext.Count(len(bad), "node") + " went missing together"
		v.Detail = fmt.Sprintf("Last heard about {clock:%d}: %s. Check for a failed switch, access point or cable.", ms(heard), some(names))
	default:
		v.Title = fmt.Sprintf("%s %s %s", usertext.Count(len(bad), "node"), are, word)
		v.Detail = fmt.Sprintf("%s. %s", some(names), others)
	}
	return v
}

// others returns a text about the rest of the mesh.
func (s *Story) others(here int, is, are, see string) string {
	isAnyUnknown := slices.ContainsFunc(s.order, (*node).isOutOfSight)
	switch {
	case here == 0 && isAnyUnknown:
		return ""
	case isAnyUnknown:
		return fmt.Sprintf("%s %s known to be online.", usertext.Count(here, "other node"), map[bool]string{true: is, false: are}[here == 1])
	case here == 0:
		return fmt.Sprintf("No other node %s online.", is)
	case here == 1:
		return fmt.Sprintf("The other node %s healthy.", is)
	}
	if !s.allSee() {
		return fmt.Sprintf("The other %d nodes %s online.", here, are)
	}
	return fmt.Sprintf("The other %d nodes %s healthy and %s each other.", here, are, see)
}

func (s *Story) doubtVerdict(past bool) Verdict {
	d := s.doubts[0]
	from, to := s.nodes[d.From], s.nodes[d.To]
	v := Verdict{State: Quiet, Sign: "one", Nodes: []zre.ID{d.From, d.To}}
	v.Title = fmt.Sprintf("%s %s %s", from.title(), map[bool]string{false: "does not see", true: "did not see"}[past], to.title())
	_, met := to.sees[from]
	hasFullView := to.reports && !to.partial
	switch {
	case sees(to, from):
		v.Detail = map[bool]string{false: "The opposite direction works.", true: "The opposite direction worked."}[past]
	case !met && !hasFullView:
		v.Detail = "The opposite direction is unknown."
	default:
		v.Detail = "Both directions are affected."
	}
	more := len(s.doubts) - 1
	isOnlyOppositeDirection := more == 1 && !sees(to, from)
	if more > 0 && !isOnlyOppositeDirection {
		v.Detail += fmt.Sprintf(" %s affected; see \"Who sees whom\".", usertext.Count(more, "more link"))
	}
	return v
}

// join formats a list as "a, b and c".
func join(list []string) string {
	if len(list) < 2 {
		return strings.Join(list, "")
	}
	return strings.Join(list[:len(list)-1], ", ") + " and " + list[len(list)-1]
}

// some is like join, but abbreviates a long list.
func some(names []string) string {
	const most = 4
	if len(names) > most+1 {
		return strings.Join(names[:most], ", ") + fmt.Sprintf(" and %d more", len(names)-most)
	}
	return join(names)
}
