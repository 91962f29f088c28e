package publish

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
	"golang.org/x/text/unicode/norm"
)

// originals returns the files of a tree that a receiver has not listed, sorted by name. published has the digests of
// those that are not in reserve.
func (m *mirrorRun) originals(tree *mirrorTree, published map[string]string, isListed map[string]bool) (all []mirror.Original) {
	prefix := tree.name + "/"
	add := func(name, digest string) {
		if name, isInTree := strings.CutPrefix(name, prefix); isInTree && !isListed[name] {
			all = append(all, mirror.Original{Name: name, SHA256: digest})
		}
	}
	for name, digest := range published {
		add(name, digest)
	}
	for _, f := range m.job.reserve.order {
		if published[f.name] == "" {
			add(f.name, f.sha256)
		}
	}
	order.Sort(all, func(a, b mirror.Original) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// withMetadata adds their times and modes to the files of a tree, and then its directories.
func (m *mirrorRun) withMetadata(tree *mirrorTree, files []mirror.Original) (all []mirror.Original) {
	dirs := *m.dirs.Load()
	access := make(map[string]disk.Access, len(dirs))
	for _, dir := range dirs {
		access[dir.Name] = disk.AccessOf(dir.Info)
	}
	modeOf := func(dir string) (disk.Access, bool) {
		a, isKnown := access[dir]
		return a, isKnown
	}
	for _, o := range files {
		stat := os.Stat // It may be a link that is sent as a file.
		if treeentry.IsLinkHex(o.SHA256) {
			stat = os.Lstat
		}
		if info, err := stat(filepath.Join(tree.Dir, filepath.FromSlash(o.Name))); err == nil {
			o.ModTime = framing.FileTime(info.ModTime())
			o.Modes = disk.WithParentModes(tree.name+"/"+o.Name, disk.FileModes(disk.AccessOf(info)), modeOf)
			all = append(all, o)
		}
	}
	for _, dir := range dirs { // Each follows those in it.
		if name, isInTree := strings.CutPrefix(dir.Name+"/", tree.name+"/"); isInTree {
			all = append(all, mirror.Original{Name: path.Clean(name), Modes: disk.DirModes(disk.AccessOf(dir.Info))})
		}
	}
	return all
}

// excluded returns the originals for the files that --exclude leaves out of a tree. A copy may well have them.
func (m *mirrorRun) excluded(tree *mirrorTree) (all []mirror.Original) {
	if len(tree.Exclude) == 0 {
		return nil
	}
	_ = fs.WalkDir(os.DirFS(tree.Dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() && tree.Exclude.Match(name, false) {
			all = append(all, mirror.Original{Excluded: mirror.Tag(norm.NFC.String(name))})
		}
		return m.ctx.Err()
	})
	return all
}

// offerForAdoption names all originals to a receiver, and then again those that it has left undecided.
func (m *mirrorRun) offerForAdoption(c *comparison, top engine.File, originals []mirror.Original) error {
	undecided, err := m.offer(c, top, originals)
	if err == nil {
		_, err = m.offer(c, top, undecided)
	}
	if failure, isFinal := errors.AsType[*service.Failure](err); isFinal && failure.Text == mirror.ErrUnrelated.Error() {
		c.isRefused = true
	}
	return err
}

func (m *mirrorRun) offer(c *comparison, top engine.File, originals []mirror.Original) (undecided []mirror.Original, err error) {
	for len(originals) > 0 {
		matches, err := m.client.MatchCopies(m.ctx, c.peer, top, originals)
		if err != nil {
			return nil, err
		}
		for i, match := range matches {
			switch o := &originals[i]; {
			case match == mirror.Adopted:
				c.adopted = append(c.adopted, engine.File{Group: top.Group, Name: top.Name + "/" + o.Name, SHA256: o.SHA256})
			case match == mirror.Undecided && o.SHA256 != "":
				undecided = append(undecided, mirror.Original{Name: o.Name, SHA256: o.SHA256, WasUndecided: true})
			}
		}
		originals = originals[len(matches):]
	}
	return undecided, nil
}

// noteOwnSource records whether a receiver's tree is the source itself, and returns that. It then gets none of its files.
func (m *mirrorRun) noteOwnSource(c *comparison, top engine.File, isSource bool, current map[*reservedFile]int) bool {
	m.mu.Lock()
	r := m.receivers[c.peer]
	if r.sources == nil {
		r.sources = map[engine.File]bool{}
	}
	r.sources[top] = isSource
	m.mu.Unlock()
	if !isSource {
		return false
	}
	c.warnings = append(c.warnings, "nothing is copied there, because its "+console.Escape(top.Name)+" is the source itself")
	for _, f := range m.job.reserve.order {
		if strings.HasPrefix(f.name, top.Name+"/") {
			current[f]++
		}
	}
	return true
}

// unlistedFiles are the files of a tree that a receiver may have, although it has not listed them as copies.
type unlistedFiles struct {
	tree     *mirrorTree
	top      engine.File
	isListed map[string]bool
}

// warnOfUnowned asks a receiver whether it has any unlisted file with the right content, unless it is known to.
// An error changes no result, so it is ignored.
func (m *mirrorRun) warnOfUnowned(c *comparison) {
	for _, u := range c.unlisted {
		if _, hasWarned := m.unowned.Load(c.name); hasWarned {
			return
		}
		for originals := m.originals(u.tree, m.published(m.ctx, false), u.isListed); len(originals) > 0; {
			matches, err := m.client.MatchCopies(m.ctx, c.peer, u.top, originals)
			if err != nil {
				return
			}
			if i := slices.Index(matches, mirror.Identical); i >= 0 {
				m.unowned.Store(c.name, true)
				m.warn(c.label + ": " + describeUnowned(u.top, originals[i].Name))
				return
			}
			originals = originals[len(matches):]
		}
	}
}

func describeUnowned(top engine.File, example string) string {
	dir := top.Name
	if top.Group != "" {
		dir = "@" + top.Group + "/" + dir
	}
	remedy := "restart that receiver with --adopt " + dir + " (if it has that flag already, run it once without the flag first)"
	if strings.Contains(top.Name, "/") {
		remedy = "remove them there and publish again, because --adopt cannot hand over a subdirectory"
	}
	const text = "--mirror will not delete files such as %s/%s, which are identical to their source but are not this sender's copies: to take them over, %s"
	return console.Escape(fmt.Sprintf(text, top.Name, example, remedy))
}

// isCurrent implements hooks.ContentOptions.IsCurrent. A receiver has subscribed before it has adopted its files,
// so it has not listed them.
func (m *mirrorRun) isCurrent(id zyre.ID, key curve.Key, f hooks.File) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.receivers[engine.Identity{ID: id, Key: key}]
	if r == nil {
		return false
	}
	for top, isSource := range r.sources {
		if isSource && top.Group == f.Group && strings.HasPrefix(f.Name, top.Name+"/") {
			return true
		}
	}
	name := engine.File{Group: f.Group, Name: f.Name}
	digest := r.adopted[name]
	delete(r.adopted, name)
	return digest == f.SHA256
}
