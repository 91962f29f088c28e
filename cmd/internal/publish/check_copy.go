package publish

import (
	"cmp"
	"context"
	"errors"
	"path"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// A differenceKind says how an entry of a copy differs from the source. It is the value in JSON.
type differenceKind string

const (
	otherMode differenceKind = "other-mode"
	toDelete  differenceKind = "to-delete"
)

// differenceKinds has the kind of each finding that is a difference.
var differenceKinds = map[mirror.Finding]differenceKind{
	mirror.Missing: "missing", mirror.WasRemoved: "missing", mirror.OtherContent: "other-content", mirror.OtherType: "other-type",
	mirror.OtherMode: otherMode, mirror.Unreadable: "unreadable", mirror.Undisclosed: "refused",
}

type difference struct {
	engine.File // without a digest; the name of a directory ends with a slash
	kind        differenceKind
}

// A copyCheck is the result of checking one receiver.
type copyCheck struct {
	peer        *zyre.Peer
	name        string // the authenticated one, if it has one
	failure     string // why it has not answered
	isDeclined  bool   // it does not want the files at all
	differences []difference
	blocked     int      // how many of them a run would leave as they are, unless the receiver has --overwrite
	warnings    []string // escaped
}

// checkCopy checks all trees at one receiver.
func (p *Job) checkCopy(ctx context.Context, m *service.Mesh, peer *zyre.Peer, source *sourceReading) *copyCheck {
	id := rollout.Identify(p.node, peer)
	member, _ := hooks.Guard(p.node).Policy().Member(id.Key)
	c := &copyCheck{peer: peer, name: cmp.Or(member.Name, peer.Name)}
	if !rollout.TakesMirrors(peer) {
		c.failure = "it accepts no mirror: that needs zyre receive --archive, of release 0.10.0 or later"
		return c
	}
	for delay := retryBackoff.First; ; delay = retryBackoff.Next(delay) {
		err := p.checkTrees(ctx, rollout.Comparer{Mesh: m, Peer: id}, source, c)
		if err == nil {
			return c
		}
		failure, isFinal := errors.AsType[*service.Failure](err)
		_, isConnected := p.node.Peer(peer.ID)
		if isFinal || !isConnected || delay == retryBackoff.Max || clock.Sleep(ctx, delay) != nil {
			reason := "it has stopped or disconnected"
			switch {
			case ctx.Err() != nil:
				reason = context.Cause(ctx).Error()
			case isFinal:
				reason = cmp.Or(usertext.Truncate(failure.Text, engine.MaxReason), "it has refused")
			case isConnected:
				reason = "it does not answer: " + console.WithoutPackages(err.Error())
			}
			return &copyCheck{peer: peer, name: c.name, failure: reason, isDeclined: isFinal && rollout.IsForbidden(failure)}
		}
	}
}

// checkTrees is one attempt of checkCopy.
func (p *Job) checkTrees(ctx context.Context, ask rollout.Comparer, source *sourceReading, c *copyCheck) error {
	*c = copyCheck{peer: c.peer, name: c.name}
	for _, group := range p.groupsOf(c.peer) {
		for _, tree := range p.trees {
			ask.Top = engine.File{Group: group, Name: tree.name}
			t := &treeCheck{copyCheck: c, job: p, ask: ask, tree: tree, digests: map[string]string{}, kinds: map[string]differenceKind{}}
			if err := t.run(ctx, source); err != nil {
				return err
			}
		}
	}
	order.Sort(c.differences, func(a, b difference) int { return cmp.Or(cmp.Compare(a.Group, b.Group), cmp.Compare(a.Name, b.Name)) })
	return nil
}

// A treeCheck compares one tree with one copy. Its names are below the top.
type treeCheck struct {
	*copyCheck
	job       *Job
	ask       rollout.Comparer
	tree      *mirrorTree
	isSource  bool // the receiver's tree is the source itself, although other disks may be mounted in it there
	copies    map[string]mirror.Copy
	isWaiting bool                      // the tree is waiting to be adopted
	unowned   string                    // an identical file that is not the sender's copy
	digests   map[string]string         // the files that have been read
	kinds     map[string]differenceKind // the differences so far
}

func (t *treeCheck) run(ctx context.Context, source *sourceReading) (err error) {
	// This comes first, so that a receiver that declines hears no name.
	t.isSource, err = t.ask.IsSource(ctx, t.tree.identityFor(t.job.node))
	if err != nil {
		return err
	}
	if t.isSource {
		t.warnings = append(t.warnings, "its "+console.Escape(t.tree.name)+" is the source itself")
	}
	list, err := t.ask.Copies(ctx, nil)
	if err != nil {
		return err
	}
	t.copies = map[string]mirror.Copy{}
	for c := range list.All() {
		if _, isKnown := t.copies[c.Name]; !isKnown || c.Mode != 0 { // A file and a directory can both have a record.
			t.copies[c.Name] = c
		}
	}
	for _, batch := range source.batches {
		<-batch.read // If ctx ends, the readers skip the rest.
		if err := t.checkFiles(ctx, batch); err != nil {
			return err
		}
	}
	if err := t.checkDirs(ctx); err != nil {
		return err
	}
	switch {
	case t.isSource:
	case t.isWaiting:
		t.warnings = append(t.warnings, "its "+console.Escape(t.tree.name)+" is waiting to be adopted, which a run does only if the source has most of its files")
	case t.unowned != "":
		t.warnings = append(t.warnings, describeUnowned(t.ask.Top, t.unowned))
	}
	return t.checkSurplus(ctx, list)
}

// addFinding adds the difference that a finding stands for, and reports whether there is one.
func (t *treeCheck) addFinding(name string, isDir bool, finding mirror.Finding) (differs bool) {
	t.isWaiting = t.isWaiting || finding == mirror.Adoptable || finding == mirror.OtherMode
	if finding == mirror.Same || finding == mirror.Adoptable {
		return false
	}
	isInTheWay := finding == mirror.OtherContent || finding == mirror.OtherType
	if c := t.copies[name]; isInTheWay && c.State != mirror.Intact && c.State != mirror.Directory {
		t.blocked++
	}
	t.add(name, isDir, cmp.Or(differenceKinds[finding], differenceKinds[mirror.Unreadable]))
	return true
}

func (t *treeCheck) add(name string, isDir bool, kind differenceKind) {
	isUsersName := t.isSource && kind == differenceKinds[mirror.Undisclosed] // The tree is not the sender's.
	if t.kinds[name] != "" || isUsersName {
		return
	}
	t.kinds[name] = kind
	full := path.Join(t.tree.name, name)
	if isDir {
		full += "/"
	}
	t.differences = append(t.differences, difference{engine.File{Group: t.ask.Top.Group, Name: full}, kind})
}

// below returns a published name without the top, and reports whether it is in the tree.
func (t *treeCheck) below(name string) (rel string, isInTree bool) {
	rel, isInTree = strings.CutPrefix(name+"/", t.tree.name+"/")
	return path.Clean(rel), isInTree
}

func (t *treeCheck) checkFiles(ctx context.Context, batch *readBatch) error {
	var originals []mirror.Original
	var modes []disk.Access
	for _, f := range batch.files {
		if name, isInTree := t.below(f.name); isInTree && f.err == nil {
			t.digests[name] = f.sha256
			originals = append(originals, mirror.Original{Name: name, SHA256: f.sha256, Modes: disk.FileModes(disk.AccessOf(f.info))})
			modes = append(modes, disk.AccessOf(f.info))
		}
	}
	findings, err := t.ask.Examine(ctx, originals)
	for i, finding := range findings {
		o := &originals[i]
		c, isCopy := t.copies[o.Name]
		switch {
		case t.addFinding(o.Name, false, finding):
		case !isCopy:
			t.unowned = cmp.Or(t.unowned, o.Name)
		case c.State == mirror.Intact && !treeentry.IsLinkHex(o.SHA256) && !hasModeOf(&c, modes[i], 0o600&c.Mode):
			t.add(o.Name, false, otherMode)
		}
	}
	return err
}

func (t *treeCheck) checkDirs(ctx context.Context) error {
	var originals []mirror.Original
	var dirs []hooks.Dir
	for _, dir := range t.job.modes.dirs {
		isAllowed := hooks.Guard(t.job.node).OwnRefusal(access.Publish, dir.Name) == nil
		if name, isInTree := t.below(dir.Name); isInTree && (isAllowed || t.copies[name].State == mirror.Directory) {
			originals = append(originals, mirror.Original{Name: name, Modes: disk.DirModes(disk.AccessOf(dir.Info))})
			dirs = append(dirs, dir)
		}
	}
	findings, err := t.ask.Examine(ctx, originals)
	for i, finding := range findings {
		name := originals[i].Name
		c := t.copies[name]
		isCovered := finding == mirror.Undisclosed && !dirs[i].IsEmpty // Rules may cover the files without their directories.
		switch {
		case !isCovered && t.addFinding(name, true, finding):
		case c.State == mirror.Directory && c.Mode != 0 && !hasModeOf(&c, disk.AccessOf(dirs[i].Info), 0o700):
			t.add(name, true, otherMode)
		}
	}
	return err
}

// checkSurplus adds the copies that a run would delete. It has them read, because a modified one would stay.
func (t *treeCheck) checkSurplus(ctx context.Context, list rollout.Copies) error {
	plan, err := t.tree.Plan(func(name string) string { return t.digests[name] }, list.All())
	if err != nil {
		return &service.Failure{Text: err.Error()} // Another attempt would not help.
	}
	var files []mirror.Original
	for _, name := range plan.Delete {
		if c := t.copies[name]; c.State == mirror.Intact {
			files = append(files, mirror.Original{Name: name, SHA256: c.SHA256})
		}
	}
	findings, err := t.ask.Examine(ctx, files)
	for i, finding := range findings {
		if finding == mirror.OtherContent {
			plan.Leftovers = append(plan.Leftovers, files[i].Name)
		} else {
			t.add(files[i].Name, false, toDelete)
		}
	}
	if err != nil {
		return err
	}
	t.warnings = append(t.warnings, transfer.DescribeKept(&plan, mirror.Result{}, t.tree.name+"/", t.job.Logger)...)
	return cmp.Or(t.checkSurplusDirs(ctx, &plan), t.warnOfRefusal(ctx, &plan, list))
}

// checkSurplusDirs adds the directories that a run would delete, which it does only once they are empty.
func (t *treeCheck) checkSurplusDirs(ctx context.Context, plan *mirror.Plan) error {
	var dirs []mirror.Original
	for _, name := range plan.Delete {
		if dir, isDir := strings.CutSuffix(name, "/"); isDir {
			dirs = append(dirs, mirror.Original{Name: dir, IsSurplus: true})
		}
	}
	findings, err := t.ask.Examine(ctx, dirs)
	stays := map[string]bool{}
	for name, c := range t.copies {
		if c.State != mirror.Directory && c.State != mirror.Removed && t.kinds[name] == "" {
			stays[path.Dir(name)] = true
		}
	}
	for i, finding := range findings { // Each follows those in it.
		name := dirs[i].Name
		switch {
		case finding == mirror.Missing || finding == mirror.WasRemoved:
		case finding == mirror.Same && !stays[name]:
			t.add(name, true, toDelete)
		default:
			stays[path.Dir(name)] = true
		}
	}
	return err
}

// warnOfRefusal warns if a run would change nothing, because the copy comes from another source.
func (t *treeCheck) warnOfRefusal(ctx context.Context, plan *mirror.Plan, list rollout.Copies) error {
	refusal := describeLoss(t.tree, plan, list)
	if refusal == "" || t.job.Force {
		return nil
	}
	isForeign, err := t.ask.HasOtherSource(ctx, t.tree.tags)
	if isForeign {
		t.warnings = append(t.warnings, "a run would change nothing, "+console.Escape(refusal))
	}
	return err
}
