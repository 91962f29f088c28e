package mirror

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// describe adds the warnings about what a plan leaves different. They name only what is or was the sender's.
func (r *Round) describe(plan *tree.Plan) {
	var unmounted, kept, users, needed []string
	for _, l := range plan.Needed {
		if r.policy.MayName(l) {
			needed = append(needed, l.Name)
		}
	}
	for _, l := range plan.Extra {
		switch {
		case l.Owner == tree.Own && !r.policy.MayName(l):
		case l.IsStranded():
			unmounted = append(unmounted, l.Name)
		case l.Kind == tree.Dir:
		case l.Owner == tree.Own:
			kept = append(kept, l.Name)
		case r.Previous != nil && r.Previous(l.Name):
			users = append(users, l.Name)
		}
	}
	s, top := &r.summary, r.Top
	s.Had = plan.Same
	s.warnOfKept("because the original disk has been unmounted", top, unmounted)
	s.warnOfKept("because it is not a copy", top, users)
	why := "the copy was modified"
	if r.IsPlain {
		why += ", or this source has no record of its deletion"
	}
	s.warnOfKept("because "+why, top, kept)
	s.warnOfKept("until its content has been stored under its new name", top, needed)
	s.warn("%s stays private while it contains something that is not as in the source", top, plan.Closed)
	if r.Tree.Policy.Exact && !r.policy.Exact {
		s.Warnings = append(s.Warnings, "--exact has no effect, because this mirror has not created the directory: hand it over with --adopt")
	}
	if r.IsAudit {
		s.warn("%s was changed in the copy, and stays so until it changes at the source, or either end restarts", top, plan.Drifted)
	}
	if r.changed == nil && r.Previous == nil {
		s.warn("--mirror will not update or delete %s: the content is right, but did not come from this sender. "+
			"To hand the directory over, restart that receiver with --adopt (if it has that flag already, run it once without it first)", top, plan.Unowned)
	}
}

// maxBatch limits the results or differences in one Report.
const maxBatch = 256

// check reports the differences that a plan has found.
func (r *Round) check(plan *tree.Plan) {
	all, unnamed := plan.Differences(&r.policy)
	for _, e := range r.Listing {
		if r.refusal(e) != nil {
			all = append(all, tree.Difference{Name: e.Name, Kind: tree.Refused})
		}
	}
	order.SortStable(all, func(a, b tree.Difference) int { return strings.Compare(a.Name, b.Name) })
	all = slices.CompactFunc(all, func(a, b tree.Difference) bool { return a.Name == b.Name })
	for batch := range slices.Chunk(all, maxBatch) {
		r.Report(Report{Differences: batch})
	}
	r.summary.Unnamed = unnamed
	if unnamed > 0 && len(r.Excludes) > 0 {
		r.summary.Warnings = append(r.summary.Warnings, "for entries that did not come from this sender, --check ignores patterns with ? or [, and * matches only whole words")
	}
	var blocked []string
	for _, pair := range plan.Blocked {
		blocked = append(blocked, pair.Name)
	}
	r.summary.warn("a run cannot store %s, because something that is not the sender's unmodified copy is in the way", r.Top, blocked)
}

// refusal returns why a file of the source is not the sender's to publish, or nil.
func (r *Round) refusal(e *tree.Entry) error {
	if !e.Kind.HasContent() {
		return nil
	}
	return r.Tree.Keeper.Refusal(r.Tree.Name(e.Name), false)
}

// whyBlocked returns the error of an entry that something is in the way of.
func (r *Round) whyBlocked(pair tree.Pair) error {
	l := pair.Old
	isFile := l != nil && l.Kind == tree.File && pair.Kind != tree.Dir
	switch {
	case l != nil && l.IsUnreadable():
		return errors.New("the receiver cannot read its copy: check the permissions and the disk there, or remove that copy")
	case isFile && l.Owner == tree.Other:
		return errtext.New("another sender has delivered the file of that name: choose another name with --as, or replace it with zyre publish --force", fileguard.ErrForeign)
	case isFile && l.Owner != tree.User && !r.policy.Overwrite:
		return fmt.Errorf("%w, so it was not replaced: rename or remove it to receive this version", fileguard.ErrChanged)
	case isFile && !r.Tree.IsSenders:
		return errors.New("a different file of the receiver's user is in the way: move it elsewhere, or restart that receiver with --adopt and --exact, which moves it aside")
	case r.policy.InTheWay == tree.Keep && r.Tree.IsSenders:
		return errors.New("files that the mirror cannot delete are in the way: move them elsewhere, or use zyre receive --overwrite, which moves your own files aside")
	}
	return errors.New("files that the mirror cannot delete are in the way: move them elsewhere, and unmount any disk there")
}
