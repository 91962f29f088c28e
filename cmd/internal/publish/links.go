package publish

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// keptLinks decides which symbolic links --archive sends as links: those that receivers accept, and that stay
// inside the published directory. Its fields are not modified once the files are published.
type keptLinks struct {
	trees    []string      // the names of the directories among the arguments, at the receivers
	followed []string      // the escaped paths of the links that are not kept
	guard    *access.Guard // nil without security, and before the node has started
}

// keeps implements hooks.ContentOptions.KeepsLink.
func (k *keptLinks) keeps(name, target string) bool {
	for _, top := range k.trees {
		to, isInside := treeentry.Resolve(top, name, target)
		if !isInside || filepath.IsAbs(target) {
			continue
		}
		isAllowed := k.guard == nil || k.guard.Policy().AllowsLinkTo(k.guard.Self().Key, to)
		return isAllowed && engine.CheckName(to) == nil && !treeentry.IsState(to)
	}
	return false
}

// warnOfDifferences says in which ways the copies of --archive will differ from their source.
func (p *Job) warnOfDifferences() {
	if len(p.links.followed) > 0 {
		fmt.Fprintf(p.Stderr, "zyre: sending files in place of the links that are absolute or lead outside: %s\n", transfer.ShortList(p.links.followed))
	}
	isInRepository := func(f publishedFile) bool { return strings.Contains(f.name, "/.git/") }
	if p.Stay && !p.Mirror && slices.ContainsFunc(p.files, isInRepository) {
		lookup.Warn(p.Stderr, "--stay sends no new files, so a git commit would break the receivers' repositories until you restart publish; --mirror sends them")
	}
}

// needsArchive reports whether only receive --archive accepts a file.
func (p *Job) needsArchive(f publishedFile) bool {
	return treeentry.IsHidden(f.name) || p.links.keeps(f.name, f.target)
}

// withoutRefused drops the files that a peer does not accept, and returns the error that reports them.
func (d *direct) withoutRefused(peer *zyre.Peer, files []publishedFile) ([]publishedFile, error) {
	first := slices.IndexFunc(files, d.needsArchive)
	if first < 0 || rollout.TakesArchives(peer) {
		return files, nil
	}
	name, all := console.Escape(files[first].name), len(files)
	files = slices.DeleteFunc(files, d.needsArchive)
	return files, fmt.Errorf("%s: %s: %s", d.label(peer), verdict.AndMore(name, all-len(files)-1), treeentry.Refusal)
}
