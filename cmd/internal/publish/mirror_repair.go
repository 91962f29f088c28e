package publish

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// auditHistory is what the audits of one copy have learned.
type auditHistory struct {
	mirror.Audit
	// gaps has the copy's sums minus those of the source, for the buckets whose differences are there to stay, such as
	// a hotfix. They are not listed again while that is unchanged.
	gaps mirror.Sums

	failingSince time.Time // zero unless the last audit has failed
	hasWarned    bool      // about those failures
}

// A treeAudit is one audit of one copy.
type treeAudit struct {
	*auditHistory
	run    *mirrorRun
	peer   *zyre.Peer
	ask    rollout.Comparer
	source *surveyedTree
	found  map[mirror.Difference]bool // see mirror.Audit.Note; the name of a directory ends with a slash
}

// perform compares the trees, and begins the repairs. It returns the names that the last audit has repaired.
func (a *treeAudit) perform() (repaired []string, err error) {
	a.found = map[mirror.Difference]bool{}
	buckets, err := a.differingBuckets()
	if err == nil && len(buckets) > 0 {
		err = a.examine(buckets)
	}
	if err != nil {
		clear(a.gaps[:])
		return nil, err
	}
	due, names := a.Note(a.found)
	for d := range a.found {
		if a.IsOpen(d) {
			a.gaps[mirror.BucketOf(strings.TrimSuffix(d.Name, "/"))] = 0
			a.run.requestAudit(a.ask.Peer)
		}
	}
	for _, name := range names {
		repaired = append(repaired, path.Join(a.ask.Top.Name, name))
	}
	return repaired, a.repair(due)
}

// differingBuckets returns the buckets with a new difference. Equal trees cost it one short exchange.
func (a *treeAudit) differingBuckets() (buckets []byte, err error) {
	theirs, err := a.ask.Sums(a.run.ctx, a.source.sums.Total()+a.gaps.Total())
	if theirs == nil {
		return nil, err
	}
	for i, sum := range theirs {
		if gap := sum - a.source.sums[i]; gap != a.gaps[i] {
			a.gaps[i] = 0
			if gap != 0 {
				buckets = append(buckets, byte(i))
			}
		}
	}
	return buckets, nil
}

// examine finds the differences in some buckets, and sets their gaps.
func (a *treeAudit) examine(buckets []byte) error {
	list, err := a.ask.Copies(a.run.ctx, buckets)
	if err != nil {
		return err
	}
	var theirs mirror.Sums
	listed := map[string]mirror.State{}
	for c := range list.All() {
		theirs.Add(c.Name, c.SHA256, c.Mode)
		e, isInSource := a.source.entries[c.Name]
		if isSameKind := (e.sha256 == "") == (c.State == mirror.Directory); isInSource && isSameKind {
			listed[c.Name] = c.State
			a.compare(&c, &e)
		}
	}
	for _, i := range buckets {
		a.gaps[i] = theirs[i] - a.source.sums[i]
	}
	a.findSurplus(list)
	var unlisted []mirror.Original
	for name, e := range a.source.entries {
		if isDelivered := e.sha256 != "" || e.isEmpty; isDelivered && listed[name] == 0 && slices.Contains(buckets, mirror.BucketOf(name)) {
			unlisted = append(unlisted, mirror.Original{Name: name}) // Without a digest, no file is read.
		}
	}
	findings, err := a.ask.Examine(a.run.ctx, unlisted)
	for i, finding := range findings {
		if finding == mirror.Missing {
			a.addOutdated(unlisted[i].Name)
		}
	}
	return err
}

// compare adds the difference between a copy and its original, if there is one that the mirror should repair.
func (a *treeAudit) compare(c *mirror.Copy, e *surveyedEntry) {
	name := c.Name
	switch {
	case c.State == mirror.Directory:
		name += "/"
	case c.State != mirror.Intact || c.Disk == "": // Without the mark, it is a hotfix.
		return
	case c.SHA256 != e.sha256:
		a.addOutdated(name)
		return
	}
	if e.hasMode() && c.Mode != e.mode {
		a.found[mirror.Difference{Name: name, Defect: mirror.WrongMode, Wanted: fmt.Sprint(e.mode, e.revision)}] = true
	}
}

func (a *treeAudit) addOutdated(name string) {
	e := a.source.entries[name]
	if e.sha256 == "" {
		a.found[mirror.Difference{Name: name + "/", Defect: mirror.Outdated}] = true
		return
	}
	var state verdict.Kind
	a.run.job.table(func(t *verdict.Table) {
		state, _ = t.Result(verdict.Identity(a.ask.Peer), verdict.Name{Group: a.ask.Top.Group, Name: a.source.name + "/" + name}, e.sha256)
	})
	isReported := state == verdict.Failed || state == verdict.Declined // The receiver retries by itself, if that can help.
	a.found[mirror.Difference{Name: name, Defect: mirror.Outdated, Wanted: fmt.Sprint(e.revision)}] = !isReported
}

// findSurplus adds the files that a comparison should have deleted.
func (a *treeAudit) findSurplus(list rollout.Copies) {
	isIntact := map[string]bool{}
	for c := range list.All() {
		isIntact[c.Name] = c.State == mirror.Intact
	}
	// After an error, the plan is empty, and watchSource reports the cause.
	plan, _ := a.source.Plan(func(name string) string { return a.source.entries[name].sha256 }, list.All())
	for _, name := range plan.Delete {
		// If the file is still listed, watchSource is about to notice that it is gone.
		if _, isListed := a.run.job.admitted.files.Load(a.source.name + "/" + name); isIntact[name] && !isListed {
			a.found[mirror.Difference{Name: name, Defect: mirror.Surplus}] = true
		}
	}
}

// repair has the changes repeated that a copy has missed.
func (a *treeAudit) repair(due []mirror.Difference) (err error) {
	m := a.run
	var files []hooks.File
	dirs := map[string]bool{}
	for _, d := range due {
		if m.job.Logger != nil {
			m.job.Logger.Info(transfer.Repairing, "peer", a.peer.Name, "file", path.Join(a.source.name, d.Name))
		}
		f := hooks.File{Group: a.ask.Top.Group, Name: a.source.name + "/" + d.Name}
		dir, isDir := strings.CutSuffix(d.Name, "/")
		switch {
		case d.Defect == mirror.Surplus:
			m.requestComparison(a.ask.Peer) // It also deletes the directories that this leaves empty.
		case isDir:
			dirs[dir] = true
		case d.Defect == mirror.Outdated:
			f.SHA256 = a.source.entries[d.Name].sha256
			fallthrough
		default:
			files = append(files, f)
		}
	}
	if len(dirs) > 0 {
		_, err = m.client.ConfirmDirs(m.ctx, a.peer) // That covers the empty ones. A comparison has reported any refusal.
		files = append(files, a.filesIn(dirs)...)
	}
	if len(files) > 0 {
		hooks.Of(m.job.content).Repeat(a.ask.Peer.ID, a.ask.Peer.Key, files)
	}
	return err
}

// filesIn returns the files below some directories. The mode of a directory is sent with theirs, and a receiver keeps
// a file closed in a directory that opens until it has been announced again.
func (a *treeAudit) filesIn(dirs map[string]bool) (files []hooks.File) {
	for name, e := range a.source.entries {
		dir := path.Dir(name)
		for dir != "." && !dirs[dir] {
			dir = path.Dir(dir)
		}
		if dirs[dir] && e.sha256 != "" {
			files = append(files, hooks.File{Group: a.ask.Top.Group, Name: a.source.name + "/" + name})
		}
	}
	return files
}
