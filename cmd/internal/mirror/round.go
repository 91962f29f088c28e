package mirror

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// A Session is what the receiving end remembers between the rounds of one run. The zero value precedes the first.
type Session struct {
	previous tree.Listing      // as of the last round that has ended; nil before the first
	disks    tree.Disks        // likewise
	pending  map[string]string // the names that have stayed due, each with the reason for which it has failed, if any
}

// A Round makes a copy equal to its source once. Its fields must be set, except where noted.
type Round struct {
	*Request
	Tree    *filestore.Tree
	Listing tree.Listing
	Origin  Origin
	Report  func(Report) // is never called concurrently

	// These are for "zyre track", whose copies are fed by a mirror only with --mirror.
	IsPlain bool
	// Previous, if not nil, reports whether the source has had a name, so that a file that stays deserves a warning.
	Previous func(name string) bool
	// HadOtherSource is for a directory that has no tree.Feeder, because 0.10.0 has mirrored it.
	HadOtherSource bool

	policy     tree.Policy
	feeder     tree.Feeder
	isRecorded bool            // the directory has a tree.Feeder
	changed    map[string]bool // the names that have changed or are pending; nil in a first round
	summary    Summary
}

// The reasons why a round changes nothing.
var (
	ErrOtherSender = errors.New("another sender mirrors that directory")
	ErrOtherSource = errors.New("the copy comes from another directory or machine, and would lose files")
	errUnrelated   = errors.New("nothing was adopted, because the source lacks more than half of the files in its directory: " +
		"choose another name with --as, or move those files away there")
)

var rivalErrors = map[tree.Rivalry]error{tree.OtherSource: ErrOtherSource, tree.OtherSender: ErrOtherSender}

// Run performs the round. An error means that it was refused or interrupted, so it has deleted only what was in the way.
func (r *Round) Run(ctx context.Context, s *Session) (*Summary, error) {
	if r.Tree.IsSource {
		r.summary.warn("nothing is copied there, because its %s is the source itself", r.Top, []string{""})
		r.summary.IsSource = true
		return &r.summary, nil
	}
	rivals, rivalry, err := r.findRivals()
	if err != nil {
		return nil, err
	}
	isFirst := s.previous == nil
	if !isFirst && rivalry != tree.NoRival { // It has taken over.
		return nil, rivalErrors[rivalry]
	}
	r.setPolicy()
	source, tops, trust := r.Listing, []string{""}, filestore.TrustTimes
	switch {
	case r.IsCheck:
		trust = filestore.TrustNothing
	case isFirst && !r.IsPlain:
		trust = filestore.TrustChangeTime
	case !isFirst:
		r.setDue(s)
		if !r.IsAudit && maps.Equal(s.disks, r.Tree.Disks) { // Neither listing has what was deleted on an unmounted disk.
			tops = source.Scope(r.changed)
			source = source.Select(tops)
		}
	}
	if len(tops) == 0 {
		return &r.summary, nil
	}
	if !r.IsCheck {
		r.Tree.Keeper.Abandon(ctx, r.isWanted)
	}
	local, err := r.Tree.Examine(ctx, r.Listing, tops, &r.policy, trust)
	if err != nil {
		return nil, err
	}
	if len(r.changed) > 0 && (len(local) == 0 || local[0].Name != "") { // The whole copy is gone.
		*s = Session{}
		r.changed = nil
		return r.Run(ctx, s)
	}
	var plan *tree.Plan
	if r.changed != nil {
		plan = tree.NewPlan(source, local, &r.policy)
	} else if plan, err = r.admit(ctx, local, rivals, rivalry); err != nil {
		return nil, err
	}
	if err := r.checkDisk(plan); err != nil {
		return nil, err
	}
	r.describe(plan)
	if r.IsCheck {
		r.check(plan)
		return &r.summary, nil
	}
	return &r.summary, r.apply(ctx, s, plan, source)
}

// isWanted reports whether a download may continue. name is its name in the store.
func (r *Round) isWanted(name string, digest filemq.SHA256) bool {
	name, isInTree := tree.Below(r.Tree.Top, name)
	e := r.Listing.Get(name)
	return !isInTree || (e != nil && e.Digest == digest)
}

func (r *Round) findRivals() (rivals []tree.Feeder, worst tree.Rivalry, err error) {
	t := r.Tree
	r.feeder = tree.Feeder{Top: t.Top, Sender: t.Sender, Source: r.Source, Excludes: r.Excludes.String()}
	if r.IsPlain {
		return nil, tree.NoRival, nil
	}
	known, err := t.Feeders()
	for _, f := range known {
		if f.Top == t.Top && f.Sender == t.Sender {
			r.feeder.IsSettled = f.IsSettled
			r.feeder.IsOwner = f.IsOwner
		}
		r.isRecorded = r.isRecorded || f.Top == t.Top
	}
	rivals, worst = r.feeder.Rivals(known, feederExcludes)
	return rivals, worst, err
}

func (r *Round) setPolicy() {
	t := r.Tree
	r.policy = t.Policy
	r.policy.TakesOver = r.Force
	r.policy.ModeOf = t.ModeOf
	r.policy.SeesPrivate = func(name string) bool { return t.Keeper.SeesPrivate(t.Name(name)) }
	r.policy.IsDue = func(string) bool { return true }
	excludes := r.Excludes.Cover
	if r.IsCheck { // Otherwise, repeated checks could spell out the names of the user's files.
		coversWords := r.Excludes.byWords()
		excludes = func(name string, isDir bool) bool {
			return coversWords(name, isDir) || (r.Excludes.Cover(name, isDir) && t.IsOwn(name, isDir))
		}
	}
	r.policy.Ignores = func(name string, isDir bool) bool {
		return excludes(name, isDir) || (name != "" && t.Keeper.Refusal(t.Name(name), isDir) != nil)
	}
	r.setRights()
}

// setRights completes the policy with what depends on the history of the directory.
func (r *Round) setRights() {
	r.policy.Exact = r.Tree.Policy.Exact && r.feeder.IsOwner && r.Tree.IsSenders
	r.policy.KeepsUsers = !r.Tree.IsSenders
	switch {
	case r.IsPlain:
		r.policy.Unmarked = tree.Keep
	case r.feeder.IsSettled:
		r.policy.Unmarked = tree.Delete
	default:
		r.policy.Unmarked = tree.SetAside
	}
}

// setDue limits the round to the names that have changed or are pending.
func (r *Round) setDue(s *Session) {
	r.changed = map[string]bool{}
	due, wasLeaf := map[string]bool{}, map[string]bool{}
	for _, name := range slices.AppendSeq(tree.Changes(s.previous, r.Listing), maps.Keys(s.pending)) {
		r.changed[name] = true
		if e := s.previous.Get(name); e != nil && e.Kind != tree.Dir {
			wasLeaf[name] = true
		}
		for name != "" { // Its directories may be missing, blocked or left empty.
			name = tree.Parent(name)
			due[name] = true
		}
	}
	r.policy.IsDue = func(name string) bool {
		// What the copy has below a former file or unreadable name was in no listing, so it changes with that name.
		dir := name
		for dir != "" && !wasLeaf[dir] {
			dir = tree.Parent(dir)
		}
		return r.changed[name] || due[name] || dir != ""
	}
}

// admit decides whether the mirror may feed the directory, hands that over if necessary, and returns the plan.
// It is for a first round, so local is the whole copy.
func (r *Round) admit(ctx context.Context, local []tree.Local, rivals []tree.Feeder, rivalry tree.Rivalry) (*tree.Plan, error) {
	t := r.Tree
	if !r.isRecorded && !r.IsPlain {
		if rivalry = max(rivalry, tree.RivalryIn(local, &r.policy)); r.HadOtherSource {
			rivalry = max(rivalry, tree.OtherSource)
		}
		// It is new, or 0.10.0 has created it.
		hasMarks := slices.ContainsFunc(local, func(l tree.Local) bool { return l.Kind == tree.File && l.Mark == tree.Marked })
		hasEntries := slices.ContainsFunc(local, func(l tree.Local) bool { return l.Name != "" && l.Kind != tree.Gone })
		r.feeder.IsOwner = !hasEntries || (hasMarks && local[0].Owner == tree.Own)
	}
	adopts := t.Adopt != nil
	takesOver := rivalry != tree.NoRival && r.Force && (r.policy.MayHandOver || rivalry == tree.OtherSource)
	switch {
	case adopts && !r.mayAdopt(local, rivalry):
		return nil, errUnrelated
	case adopts || takesOver:
		if err := r.handOver(ctx, local, rivals, rivalry); err != nil {
			return nil, err
		}
		rivals = nil
		rivalry = tree.NoRival
	case rivalry == tree.OtherSender:
		return nil, ErrOtherSender
	}
	r.setRights()
	plan := tree.NewPlan(r.Listing, local, &r.policy)
	if rivalry == tree.OtherSource && plan.Loses() {
		return nil, ErrOtherSource
	}
	return plan, r.record(rivals...)
}

// mayAdopt reports whether a directory that is waiting for its mirror looks like a copy of this source.
func (r *Round) mayAdopt(local []tree.Local, rivalry tree.Rivalry) bool {
	t := r.Tree
	if t.IsLate == nil || (r.isRecorded && rivalry == tree.NoRival && r.feeder.IsOwner && t.IsSenders) {
		return true
	}
	// Otherwise, a sender could make up a majority for itself, or spoil that of another.
	isLate := func(l tree.Local) bool { return t.IsLate(t.Name(l.Name)) }
	return tree.MayAdopt(r.Listing, slices.DeleteFunc(slices.Clone(local), isLate), &r.policy)
}

// handOver gives the directory to this mirror. A check only pretends to.
func (r *Round) handOver(ctx context.Context, local []tree.Local, rivals []tree.Feeder, rivalry tree.Rivalry) error {
	t, adopts := r.Tree, r.Tree.Adopt != nil
	taken := tree.HandOver(r.Listing, local, &r.policy, rivalry, adopts)
	r.feeder.IsSettled = false
	r.feeder.IsOwner = r.feeder.IsOwner || adopts || slices.ContainsFunc(rivals, func(f tree.Feeder) bool { return f.Top == t.Top && f.IsOwner })
	t.IsSenders = t.IsSenders || adopts
	if r.IsCheck {
		r.summary.warn("a run would first hand %s over to this mirror", r.Top, []string{""})
		return nil
	}
	if adopts {
		if err := t.Adopt(false); err != nil {
			return err
		}
		for _, l := range taken {
			if l.Kind == tree.File {
				r.summary.Adopted++
			}
		}
	}
	// The new feeder comes last, so that an interrupted hand-over is repeated.
	if err := t.HandOver(taken, local, adopts); err != nil {
		return err
	}
	if err := r.record(rivals...); err != nil || !adopts {
		return err
	}
	return t.Adopt(true)
}

// record stores that this mirror feeds the directory, in place of others.
func (r *Round) record(replaced ...tree.Feeder) error {
	if r.IsPlain || r.IsCheck {
		return nil
	}
	return r.Tree.SetFeeder(r.feeder, replaced...)
}

// checkDisk returns an error if the copy has files from a disk that has contained the whole source, and is gone.
func (r *Round) checkDisk(plan *tree.Plan) error {
	for _, l := range plan.Extra {
		if l.IsStranded() && !r.IsPlain && slices.Contains(r.Bare, l.LostDisk) {
			const text = "nothing was changed, because the disk of the source has been unmounted: mount it, or remove the copies of its files, such as %s"
			return fmt.Errorf(text, tree.Join(r.Top, l.Name))
		}
	}
	return nil
}
