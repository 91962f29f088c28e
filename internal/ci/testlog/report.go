package main

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// The reasons for tests that were never started.
const (
	notSelected = "no step of this run selects it"
	notBuilt    = "needs another platform or build tag"
)

// printPending prints the tests of the main module that a long run could add something to: those that have not
// run, have a subtest that was skipped, or have further cases.
func printPending(out io.Writer, declared []declaration, all results) error {
	isPartial := map[test]bool{}
	for t := range all.skipped {
		isPartial[t.function()] = true
	}
	var text strings.Builder
	for _, d := range declared {
		isPending := !all.ran[d.test] || isPartial[d.test] || d.helpers.hasLongCases(d.Name)
		if isPending && d.isBuilt && !d.isNested {
			fmt.Fprintln(&text, d.Dir, d.Name)
		}
	}
	_, err := io.WriteString(out, text.String())
	return err
}

// printUnrun prints the tests that were only skipped, and those of declared that were never started.
func printUnrun(out io.Writer, declared []declaration, all results) error {
	reasons := maps.Clone(all.skipped)
	for _, d := range declared {
		if _, isSkipped := all.skipped[d.test]; isSkipped || all.ran[d.test] {
			continue
		}
		if d.isBuilt {
			reasons[d.test] = notSelected
		} else {
			reasons[d.test] = cmp.Or(reasons[d.test], notBuilt) // Several platforms may declare the same name.
		}
	}
	byReason := map[string]map[string][]string{} // then by directory
	for t, reason := range reasons {
		reason = cmp.Or(reason, "no reason is given")
		if byReason[reason] == nil {
			byReason[reason] = map[string][]string{}
		}
		byReason[reason][t.Dir] = append(byReason[reason][t.Dir], t.Name)
	}

	var text strings.Builder
	fmt.Fprintf(&text, "tests and subtests that no step ran: %d\n", len(reasons))
	for _, reason := range slices.Sorted(maps.Keys(byReason)) {
		fmt.Fprintf(&text, "  %s\n", reason)
		for _, dir := range slices.Sorted(maps.Keys(byReason[reason])) {
			names := slices.Sorted(slices.Values(byReason[reason][dir]))
			fmt.Fprintf(&text, "    %s: %s\n", dir, strings.Join(names, " "))
		}
	}
	_, err := io.WriteString(out, text.String())
	return err
}
