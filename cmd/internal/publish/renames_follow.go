package publish

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// listPauseFactor is the least pause between two listings, as a multiple of the time that one takes. It does not
// apply while a deletion waits.
const listPauseFactor = 20

// maxListed limits the files of a listing, including the new ones.
const maxListed = 10 * maxPublished

// A follower lists the directories of a standing offer whenever they change, to find its renamed files. Only
// the goroutine of Job.run uses it, except for renames.
type follower struct {
	renames
	roots     []treeEntry               // the directories among the arguments
	listing   map[string]listedFile     // the last one, by name
	rootInfos map[*argument]fs.FileInfo // the directory that each root was then
	listedAt  time.Time                 // when that ended
	listTime  time.Duration             // how long it took
	arriving  []*followedFile           // those that may have that fate
	unlinks   unlinks
	hasWarned bool // about a new file
}

// startFollowing records the identities of the files in directories. It modifies opt, so that changes wait for
// followRenames.
func (p *Job) startFollowing(opt *content.Options) {
	t := &p.follower
	t.files = map[string]*followedFile{}
	t.isNew = map[string]bool{}
	t.rootInfos = map[*argument]fs.FileInfo{}
	t.listing = identifyAll(p.files)
	for name, f := range t.listing {
		t.files[name] = &followedFile{publishedFile: f.publishedFile, id: f.id}
	}
	for _, dir := range p.dirs.sources {
		if dir.rel == "" {
			t.roots = append(t.roots, dir.treeEntry)
			t.rootInfos[dir.from] = dir.from.info
		}
	}
	t.unlinks.watch(p.dirs.sources)
	hooks.Of(opt).Defers = t.defers
	hooks.Of(opt).Admit = func(name, path string, info fs.FileInfo) error {
		if f, _ := p.admitted.get(name); f.inDir {
			if err := t.noteVersion(f); err != nil {
				return err
			}
		}
		return p.admitted.admit(name, path, info)
	}
}

func identifyAll(files []publishedFile) map[string]listedFile {
	listing := make(map[string]listedFile, len(files))
	for _, f := range files {
		if !f.inDir {
			continue
		}
		if id := identify(f.path); id.info != nil {
			listing[f.name] = listedFile{f, id}
		}
	}
	return listing
}

// followRenames publishes the new names of renamed files, and explains the deletions that the outbox has found.
func (p *Job) followRenames(now time.Time, out *transfer.Printer) {
	t := &p.follower
	if len(t.roots) == 0 {
		return
	}
	t.notePeers(p.node.Peers())
	t.noteUnlinked(t.unlinks.fetch())
	t.arriving = slices.DeleteFunc(t.arriving, func(f *followedFile) bool {
		isOffered := p.isOffered(f.name)
		if isOffered {
			t.arrive(f)
		}
		return isOffered
	})
	if !t.takeDue(now.Sub(t.listedAt), t.listTime) {
		return
	}
	warn := func(format string, path string, args ...any) {
		out.Clear()
		_ = out.Flush() // the printer retains the error
		lookup.Warn(p.Stderr, console.Escape(path)+fmt.Sprintf(format, args...))
	}
	if err := p.compareDirs(warn); err != nil {
		warn(": renames and deletions are not sent: %v", t.roots[0].at, err)
	}
	t.arriving = t.arrivingFiles()
	t.listedAt = time.Now()
	t.listTime = t.listedAt.Sub(now)
}

// isOffered reports whether the servers offer the content that a name has now.
func (p *Job) isOffered(name string) bool {
	return !slices.ContainsFunc(p.Groups, func(group string) bool {
		var version verdict.File
		p.table(func(t *verdict.Table) { version = t.Version(verdict.Name{Group: group, Name: name}) })
		return hooks.Of(p.content).Describe(context.Background(), version) == nil
	})
}

// compareDirs lists the directories, and acts on the differences from the previous listing.
func (p *Job) compareDirs(warn func(format, path string, args ...any)) error {
	t := &p.follower
	lister, err := p.listAgain()
	if err != nil {
		return err
	}
	t.unlinks.watch(lister.dirs.sources)
	listing := identifyAll(lister.files)
	var arrivals []listedFile
	for _, f := range lister.files {
		if now, exists := listing[f.name]; exists && !now.id.continues(t.listing[f.name].id) {
			arrivals = append(arrivals, now)
		}
	}
	t.listing = listing
	c := t.compare(listing, arrivals)
	t.excuseReplacedRoots(&c)
	if len(c.moves) > 0 {
		p.publishParents(c.moves, &lister.dirs)
	}
	for f, to := range c.moves {
		if err := t.move(f, to, p.publishRenamed); err != nil {
			warn(" was renamed, but cannot be sent, so its old copies stay: %v", to.path, err)
		}
	}
	if kept := p.explainLost(&c); len(kept) > 0 {
		warn(" may have been renamed to a file that is not sent, so the old copies stay: delete them at the receivers if you do not need them", verdict.AndMore(kept[0], len(kept)-1))
	}
	if len(c.unknown) > 0 && !t.hasWarned {
		t.hasWarned = true
		warn(" is new and will not be sent: --stay follows only the files that existed when publish started. "+
			"Restart publish, pass --mirror, or serve the whole directory with zyre filemq server.", c.unknown[0].path)
	}
	return nil
}

// excuseReplacedRoots keeps the new files of a root that was replaced, as in a deployment, from passing for renamed
// ones. The files that it lacks have left together with the former directory.
func (t *follower) excuseReplacedRoots(c *comparison) {
	for _, root := range t.roots {
		if info, err := os.Stat(root.at); err == nil && !os.SameFile(info, t.rootInfos[root.from]) {
			t.rootInfos[root.from] = info
			delete(c.hasUnknown, root.from)
		}
	}
}

// listAgain returns a job with the files and directories that a restart would find in the published directories.
func (p *Job) listAgain() (*Job, error) {
	lister := &Job{Options: p.Options, isLister: true, links: keptLinks{trees: p.links.trees, guard: p.links.guard}}
	for _, root := range p.follower.roots {
		info, statErr := os.Stat(root.at)
		entries, readErr := os.ReadDir(root.at)
		if statErr != nil || readErr != nil { // The outbox reports that, and deletes nothing.
			continue
		}
		if err := lister.addDir(root, info, entries); err != nil {
			return nil, err
		}
	}
	lister.files = slices.DeleteFunc(lister.files, func(f publishedFile) bool {
		first, isListed := p.admitted.get(f.name)
		return isListed && first.from != f.from // Two arguments have the same name at the receivers.
	})
	return lister, nil
}

// publishParents publishes the directories of the new names, so that the copies in a private one stay private.
func (p *Job) publishParents(moves map[*followedFile]listedFile, listed *listedDirs) {
	isParent := map[string]bool{}
	for _, to := range moves {
		for dir := path.Dir(to.name); dir != "."; dir = path.Dir(dir) {
			isParent[dir] = true
		}
	}
	known := map[string]int{} // index by path
	for i, dir := range p.dirs.sources {
		known[dir.at] = i
	}
	for i, dir := range listed.sources {
		switch j, isKnown := known[dir.at]; {
		case !isParent[dir.name]:
		case isKnown:
			p.dirs.published[j] = listed.published[i]
		default:
			p.dirs.add(dir, listed.published[i].Info, false)
		}
	}
	hooks.Of(p.content).PublishDirs(p.Groups, p.dirs.published)
}

func (p *Job) publishRenamed(f publishedFile) error { return p.publishFile(p.content, f) }

// explainLost settles the fate of the files that a listing lacks, and returns the paths of those that are kept from now on.
func (p *Job) explainLost(c *comparison) (kept []string) {
	if len(c.lost) > 0 {
		p.sources.mounts.Update()
	}
	others := map[*argument]map[fileKey]string{}
	for f, lost := range c.lost {
		_, err := os.Lstat(lost.path)
		isUnmounted := p.sources.mounts.Lost(p.absolute(lost.path)) != ""
		if errors.Is(err, fs.ErrPermission) || isUnmounted || p.sources.missing(lost.path) != "" {
			continue // It cannot be seen, and the outbox does not delete it.
		}
		needsSearch := lost.fate >= missing && !lost.wasUnlinked
		if needsSearch && others[lost.from] == nil {
			others[lost.from] = p.unpublishedIn(lost.from)
		}
		other, isInside := others[lost.from][lost.id.key]
		isInside = isInside && other != lost.path // A link whose target is gone still has its own name.
		if p.follower.lose(f, c.hasUnknown[lost.from], isInside) {
			kept = append(kept, lost.path)
		}
	}
	slices.Sort(kept)
	return kept
}

// unpublishedIn returns the path of each file in a directory that is not published, including the skipped ones.
func (p *Job) unpublishedIn(dir *argument) map[fileKey]string {
	isPublished := map[string]bool{}
	for name, f := range p.follower.listing {
		isPublished[f.path] = p.follower.isFollowed(name)
	}
	paths := map[fileKey]string{}
	top := filepath.Clean(dir.path) + string(filepath.Separator) // The argument may be a link.
	_ = filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() && !isPublished[path] {
			paths[identify(path).key] = path
		}
		return nil // Nothing can have been renamed into a directory that this user cannot read.
	})
	return paths
}
