package publish

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// errLinkDenied is the reason why a link that the roster's rules deny is not sent.
var errLinkDenied = errtext.New("you may not publish the target of this link; one outside the top directory needs the rule publish *", access.ErrDenied)

// keptLinks is what --archive needs to send symbolic links as links. Its fields are not modified once the files
// are published.
type keptLinks struct {
	trees    []string      // the names of the directories among the arguments, at the receivers
	followed []string      // the paths of the links that are sent as their files
	guard    *access.Guard // nil without security, and before the node has started
}

// staysInside reports whether the target of a link is in the same published directory at every receiver.
func (k *keptLinks) staysInside(name, target string) bool {
	return !filepath.IsAbs(target) && slices.ContainsFunc(k.trees, func(top string) bool {
		_, isInside := treeentry.Resolve(top, name, target)
		return isInside
	})
}

// allows reports whether receivers accept a link from this node.
func (k *keptLinks) allows(name, target string) bool {
	return k.guard == nil || treeentry.MayLink(name, target, func(name string) bool {
		return k.guard.Policy().Allows(k.guard.Self().Key, access.Publish, name)
	})
}

// resolveLink decides how a symbolic link in a published directory is sent, even one to a secret. Exactly one result
// is set: the target if it is sent as a link, the regular file that is sent in its place, or a function that records
// why it is left out. It has no side effects, and is safe for concurrent use.
func (p *Job) resolveLink(e treeEntry) (target string, file fs.FileInfo, omit func(*omissions)) {
	target, _ = os.Readlink(e.at) // An empty one is not kept.
	target = filepath.ToSlash(target)
	isLink := p.Archive && target != ""
	isAllowed := isLink && p.links.allows(e.name, target)
	if isAllowed && p.links.staysInside(e.name, target) {
		return target, nil, nil
	}
	info, err := os.Stat(e.at)
	if err == nil {
		err = e.from.check(e.at, info)
	}
	if err == nil && p.Secrets.IsBackup(e.at) {
		err = errSecret
	}
	why := specialFile
	switch {
	case err == nil && info.Mode().IsRegular():
		return "", info, nil
	case isAllowed:
		return target, nil, nil
	case isLink:
		return "", nil, func(l *omissions) { l.add(denied, e.at, errLinkDenied) }
	case info == nil && !errors.Is(err, fs.ErrPermission):
		why = brokenLink
	case info != nil && info.IsDir():
		why = dirLink
	case err != nil:
		return "", nil, func(l *omissions) { l.addError(e.at, err) }
	}
	return "", nil, func(l *omissions) { l.add(why, e.at, nil) }
}

// keepsLink implements hooks.ContentOptions.KeepsLink. A file can become a link, or a link change, at any time.
func (p *Job) keepsLink(name, target string) bool {
	if p.links.staysInside(name, target) {
		return p.links.allows(name, target)
	}
	f, isListed := p.admitted.get(name)
	if !isListed || !f.inDir {
		return false
	}
	dir := filepath.Dir(f.path)
	if info, err := os.Stat(dir); err != nil || f.from.check(dir, info) != nil { // It has become a link too.
		return false
	}
	kept, _, _ := p.resolveLink(treeEntry{at: f.path, name: name, from: f.from})
	return kept == target
}

// warnOfDifferences says in which ways the copies of --archive will differ from their source.
func (p *Job) warnOfDifferences() {
	warnOfFollowed(p.Stderr, p.links.followed)
	isInRepository := func(f publishedFile) bool { return strings.Contains(f.name, "/.git/") }
	if p.Stay && slices.ContainsFunc(p.files, isInRepository) {
		lookup.Warn(p.Stderr, "--stay sends no new files, so a git commit would break the receivers' repositories until you restart publish; --mirror sends them")
	}
}

// needsArchive reports whether only receive --archive accepts a file.
func (p *Job) needsArchive(f publishedFile) bool {
	return treeentry.IsHidden(f.name) || (f.target != "" && p.links.allows(f.name, f.target))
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

// warnOfFollowed names the links that --archive sends as their files.
func warnOfFollowed(w io.Writer, paths []string) {
	if len(paths) > 0 {
		fmt.Fprintf(w, "zyre: sending files in place of the links that are absolute or lead outside: %s\n", console.Escape(transfer.ShortList(paths)))
	}
}
