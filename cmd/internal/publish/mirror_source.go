package publish

import (
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
)

// Two directories with one name, such as work/docs and home/docs, have the same copy. A receiver therefore remembers
// the source of each copy. That alone proves nothing, because a source may have been moved or restored elsewhere.

// sourceTags returns the rollout.MirrorRequest.Source of a directory. It stays the same source if it is reached by
// another path, or if a link in its path, such as "current", has moved on.
func sourceTags(dir string) string {
	return transfer.PathTag(dir) + " " + transfer.PathTag(disk.ResolveExisting(dir))
}

// checkSources returns why a receiver must not get this run, or "". It examines all trees before any is changed.
func (m *mirrorRun) checkSources(peer engine.Identity, groups []string) (refusal string, err error) {
	if m.job.Force {
		return "", nil
	}
	for _, group := range groups {
		for _, tree := range m.job.trees {
			ask := rollout.Comparer{Mesh: m.mesh, Peer: peer, Top: engine.File{Group: group, Name: tree.name}}
			var list rollout.Copies
			isForeign, err := ask.HasOtherSource(m.ctx, tree.tags)
			if isForeign {
				list, err = ask.Copies(m.ctx, nil)
			}
			if err != nil {
				return "", err
			}
			if refusal := m.checkLoss(tree, list); refusal != "" {
				return refusal, nil
			}
		}
	}
	return "", nil
}

// checkLoss returns a refusal if a tree would delete most of the copies of another source.
func (m *mirrorRun) checkLoss(tree *mirrorTree, list rollout.Copies) (refusal string) {
	if len(list) == 0 {
		return ""
	}
	m.published(m.ctx, false)
	plan, err := tree.Plan(m.digestsIn(tree, m.published(m.ctx, true)), list.All())
	if err != nil {
		return err.Error()
	}
	if reason := describeLoss(tree, &plan, list); reason != "" {
		return "nothing was changed, " + reason
	}
	return ""
}

// describeLoss returns why a plan must not be applied to the copy of another source, or "".
func describeLoss(tree *mirrorTree, plan *mirror.Plan, list rollout.Copies) (reason string) {
	if deleted, all := plan.Loss(list.All()); 2*deleted > all {
		return fmt.Sprintf("because its copy of %s comes from another directory or machine, and would lose %d of %s: "+
			"choose another name with --as, or replace the copy with --force", tree.name, deleted, console.Count(all, "file"))
	}
	return ""
}

// digestsIn returns the mirror.Source.Digest of a tree. published has the digests of the files that are not in reserve.
func (m *mirrorRun) digestsIn(tree *mirrorTree, published map[string]string) func(name string) string {
	return func(name string) string {
		name = tree.name + "/" + name
		if f := m.job.reserve.files[name]; f != nil {
			return f.sha256
		}
		return published[name]
	}
}

// mirrorRefusal returns an error if a receiver gets no files, because its copy comes from another source.
func (p *Job) mirrorRefusal() error {
	if !p.Mirror || !p.mirror.hasResult(func(c *comparison) bool { return c.isRefused }) {
		return nil
	}
	return errors.New("a receiver's copy of another directory was left as it is: see the warning")
}
