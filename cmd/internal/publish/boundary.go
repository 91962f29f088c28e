package publish

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// The reasons why the content behind a path is not sent.
var (
	errOutside = errors.New("it leads outside the published directory: pass --follow-links to send it")
	errLeftOut = errors.New("it leads to a file that is left out")
	errSecret  = errors.New(secrets.Kinds + " are secret")
	errSwapped = errors.New("it was replaced while it was being checked")
)

// A boundary decides which content one listing of the arguments may send, wherever symbolic links lead. It is safe for
// concurrent use once its arguments are added.
type boundary struct {
	*Options
	arguments map[string]*argument // by resolved path
}

// An argument is a file or directory that the user has named.
type argument struct {
	*boundary
	path    string
	info    fs.FileInfo         // when it was listed; nil if that failed
	exclude transfer.Exclusions // nil for a file
}

// add adds an argument. If that is a link, it stands for its target.
func (b *boundary) add(path string, info fs.FileInfo) *argument {
	a := &argument{boundary: b, path: path, info: info}
	if info != nil && info.IsDir() {
		a.exclude = b.Exclude.Below(path)
	}
	b.arguments[disk.ResolveExisting(path)] = a
	return a
}

// skips reports whether an entry is left out because of its slash-separated name below the argument.
func (a *argument) skips(rel string, isDir bool) (why reason, isSkipped bool) {
	name := path.Base(rel)
	switch {
	case a.exclude.Match(rel, isDir):
		return excluded, true
	case a.Archive:
		return ownState, treeentry.IsState(name)
	case strings.HasPrefix(name, "."):
		return hiddenName, true
	}
	return backupName, textfile.IsLeftover(name)
}

// check returns nil if the file or directory to which a path in this argument leads may be sent. info describes that.
func (a *argument) check(at string, info fs.FileInfo) error {
	target, err := fileguard.RealPath(at)
	if err == nil {
		_, err = os.Lstat(target)
	}
	if err != nil {
		return err
	}
	own := disk.ResolveExisting(a.path) // A link that is the argument may have been changed since the listing.
	verdict := errOutside
	for top := target; verdict != nil; top = filepath.Dir(top) {
		if top == own {
			verdict = a.checkBelow(top, target, info)
		} else if other := a.arguments[top]; other != nil && other != a {
			verdict = other.checkBelow(top, target, info)
		}
		if top == filepath.Dir(top) {
			break
		}
	}
	if !errors.Is(verdict, errOutside) {
		return verdict
	}
	switch {
	case a.Secrets.IsSecret(target) || treeentry.IsState(filepath.ToSlash(target)):
		return errSecret
	case !a.FollowLinks:
		return errOutside
	case a.Exclude.MatchPath(target, info.IsDir(), own), a.Exclude.MatchPath(firstHop(at), info.IsDir(), a.path):
		return errLeftOut
	case !isBelow(target, ".", info):
		return errSwapped
	}
	return nil
}

// firstHop returns the path that a link contains, with any further links unresolved. A pattern may name one of those.
func firstHop(link string) string {
	target, err := os.Readlink(link)
	if err != nil || filepath.IsAbs(target) {
		return cmp.Or(target, link)
	}
	return filepath.Join(filepath.Dir(link), target)
}

// checkBelow is check for a target inside the argument, whose resolved path is top.
func (a *argument) checkBelow(top, target string, info fs.FileInfo) error {
	rel, err := filepath.Rel(top, target)
	if err != nil {
		return err
	}
	own := filepath.ToSlash(rel)
	for name := own; name != "."; name = path.Dir(name) {
		if why, isSkipped := a.skips(name, name != own || info.IsDir()); isSkipped && why != ownState {
			return errLeftOut
		}
		if treeentry.IsState(name) || a.Secrets.IsSecret(filepath.Join(top, name)) {
			return errSecret
		}
	}
	if a.Secrets.IsSecret(top) {
		return errSecret
	}
	if !isBelow(top, rel, info) {
		return errSwapped
	}
	return nil
}

// isBelow reports whether info describes a name in the directory top, or top itself. Unlike resolving a path, this
// lookup cannot be led outside by a link that changes meanwhile.
func isBelow(top, rel string, info fs.FileInfo) bool {
	if rel == "." {
		now, err := os.Lstat(top)
		return err == nil && os.SameFile(now, info)
	}
	root, err := os.OpenRoot(top)
	if err != nil {
		return false
	}
	defer root.Close() // it was only searched
	now, err := root.Lstat(rel)
	return err == nil && os.SameFile(now, info)
}

// admissions applies the boundary to each version that the outbox is about to publish, because a file or one of its
// directories can become a link at any time. The zero value is ready, and safe for concurrent use.
type admissions struct {
	files sync.Map // a publishedFile for each name
}

func (a *admissions) get(name string) (f publishedFile, isListed bool) {
	value, _ := a.files.Load(name)
	f, isListed = value.(publishedFile)
	return f, isListed
}

// admit implements hooks.ContentOptions.Admit.
func (a *admissions) admit(name, path string, info fs.FileInfo) error {
	f, isListed := a.get(name)
	switch {
	case !isListed: // It has just been retracted.
		return errLeftOut
	case f.inDir && os.SameFile(f.info, info) && disk.VersionOf(f.info) == disk.VersionOf(info):
		return nil // The listing has checked this version.
	}
	err := f.from.check(path, info)
	if !f.inDir && errors.Is(err, fs.ErrNotExist) && os.SameFile(f.from.info, info) {
		return nil // The argument is an open file without a name, as /dev/stdin can be.
	}
	return err
}
