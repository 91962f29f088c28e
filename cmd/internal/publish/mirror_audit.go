package publish

import (
	"cmp"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

// This file schedules the audits of --mirror --stay: see transfer.RunAudits. One survey of the source serves all
// receivers. mirror_repair.go compares it with a copy.

// A surveyedTree is a tree as the outbox has published it. It is never modified.
type surveyedTree struct {
	*mirrorTree
	entries map[string]surveyedEntry // by name below the top
	sums    mirror.Sums
}

type surveyedEntry struct {
	sha256   string // "" for a directory
	mode     int64  // permission bits
	revision uint64 // when a file last changed
	isEmpty  bool
}

// auditRest is how long a receiver is left out of the audits that others have made due.
const auditRest = time.Minute

// lastingFailure is how long the audits of a copy must fail to cause a warning. A receiver that is stopping fails for less.
const lastingFailure = 3 * time.Minute

// noteChange makes an audit of all receivers due.
func (m *mirrorRun) noteChange() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, r := range m.receivers {
		r.restsUntil = time.Time{}
	}
	clock.Wake(m.auditDue)
}

// requestAudit makes an audit of one receiver due.
func (m *mirrorRun) requestAudit(peer engine.Identity) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if r := m.receivers[peer]; r != nil {
		r.restsUntil = time.Time{}
		clock.Wake(m.auditDue)
	}
}

// auditAll surveys the source, and schedules an audit for each receiver that is ready for one.
func (m *mirrorRun) auditAll() {
	var ready []engine.Identity
	for _, p := range m.node.PeersByGroup(rollout.CompareGroup) {
		if peer := rollout.Identify(m.node, &p); time.Now().After(m.stateOf(peer).restsUntil) && m.isReadyForAudit(peer) {
			ready = append(ready, peer)
		}
	}
	if len(ready) == 0 {
		return
	}
	m.mu.Lock()
	for _, peer := range ready { // before the survey, so that a change during it is not forgotten
		if r := m.receivers[peer]; r != nil {
			r.restsUntil = time.Now().Add(auditRest)
		}
	}
	m.mu.Unlock()
	trees, err := m.survey()
	if err != nil {
		return // The command is ending.
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, peer := range ready {
		if r := m.receivers[peer]; r != nil && m.ctx.Err() == nil {
			r.surveyed = trees
			m.resume(peer, r)
		}
	}
}

// isReadyForAudit reports whether a receiver should have everything by now. If it is busy, an audit stays due.
func (m *mirrorRun) isReadyForAudit(peer engine.Identity) bool {
	r, status := m.stateOf(peer), m.statusOf(peer)
	if status.IsReceiving {
		m.requestAudit(peer)
	}
	return r.isOpen && !r.last.isDeclined && status.IsSubscribed && !status.IsReceiving
}

func (m *mirrorRun) survey() (trees []*surveyedTree, err error) {
	files, err := hooks.Of(m.job.content).Survey(m.ctx)
	dirs := *m.dirs.Load()
	for _, tree := range m.job.trees {
		t := &surveyedTree{mirrorTree: tree, entries: map[string]surveyedEntry{}}
		for _, f := range files {
			name, isInTree := strings.CutPrefix(f.Entry.Name, tree.name+"/")
			if isInTree && f.Entry.Group == m.job.Groups[0] {
				e := surveyedEntry{sha256: f.Entry.SHA256, revision: f.Revision}
				if modes := disk.ParseModes(f.Modes); len(modes) > 0 {
					e.mode = int64(modes[0].Mode.Perm())
				}
				t.add(name, e)
			}
		}
		for _, dir := range dirs {
			if name, isInTree := strings.CutPrefix(dir.Name+"/", tree.name+"/"); isInTree {
				t.add(path.Clean(name), surveyedEntry{mode: int64(disk.AccessOf(dir.Info).Mode.Perm()), isEmpty: dir.IsEmpty})
			}
		}
		trees = append(trees, t)
	}
	return trees, err
}

func (t *surveyedTree) add(name string, e surveyedEntry) {
	if _, isKnown := t.entries[name]; !isKnown { // A file that has become a directory is still published for a moment.
		t.entries[name] = e
		t.sums.Add(name, e.sha256, e.mode)
	}
}

// hasMode reports whether an entry has permissions that a copy could lack.
func (e *surveyedEntry) hasMode() bool {
	return disk.HasModes && e.mode != 0 && !treeentry.IsLinkHex(e.sha256)
}

// audit compares a receiver's copies with a survey, and repairs them. It runs in place of a comparison.
func (m *mirrorRun) audit(id engine.Identity, r *mirrorReceiver, trees []*surveyedTree) {
	peer, isConnected := m.node.Peer(id.ID)
	if !isConnected || !m.isReadyForAudit(id) {
		return
	}
	state := m.stateOf(id)
	for _, group := range m.job.groupsOf(&peer) {
		for _, tree := range trees {
			top := engine.File{Group: group, Name: tree.name}
			if state.sources[top] { // Only this goroutine changes that.
				continue
			}
			r.audits[top] = cmp.Or(r.audits[top], new(auditHistory))
			a := &treeAudit{run: m, peer: &peer, source: tree, auditHistory: r.audits[top]}
			a.ask = rollout.Comparer{Mesh: m.mesh, Peer: id, Top: top}
			repaired, err := a.perform()
			a.noteResult(state.last.label, err)
			if len(repaired) > 0 {
				m.warn(state.last.label + ": " + transfer.DescribeRepairs(repaired))
			}
		}
	}
}

// noteResult logs a failure, after which the next audit tries again. It warns once if the failures last.
func (a *treeAudit) noteResult(label string, err error) {
	m := a.run
	_, isConnected := m.node.Peer(a.peer.ID)
	if err == nil || !isConnected || m.ctx.Err() != nil {
		a.failingSince = time.Time{}
		a.hasWarned = false
		return
	}
	if m.job.Logger != nil {
		m.job.Logger.Info("cannot compare a copy with the source", "peer", a.peer.Name, "error", err)
	}
	a.failingSince = cmp.Or(a.failingSince, time.Now())
	if !a.hasWarned && time.Since(a.failingSince) >= lastingFailure {
		a.hasWarned = true
		text := "comparisons of " + a.source.name + " with the source keep failing, so a missed change would not be repaired: " + err.Error()
		m.warn(label + ": " + console.Escape(text))
	}
}

// groupsOf returns those of the job's groups that a peer gets files for.
func (p *Job) groupsOf(peer *zyre.Peer) []string {
	return slices.DeleteFunc(slices.Clone(p.Groups), func(group string) bool { return group != "" && !slices.Contains(peer.Groups, group) })
}
