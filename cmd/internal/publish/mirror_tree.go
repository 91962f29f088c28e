package publish

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/tree"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// digestsDir is where the digests of mirrored directories are, in the user's cache directory. The number is the
// version of the format.
const digestsDir = "zyre/digests-1"

// A mirrorTree is a directory among the arguments of --mirror.
type mirrorTree struct {
	*mirror.Source
	job  *Job
	arg  *argument
	name string // at the receivers

	latest atomic.Pointer[mirror.Snapshot] // nil while the source is missing

	scanning sync.Mutex      // held during a scan of a single run
	left     omissions       // those that the present scan has found
	followed []string        // likewise; see keptLinks
	isKnown  map[string]bool // the paths that have been reported in either list
}

// addTree adds an argument of --mirror.
func (p *Job) addTree(arg *argument, name string) error {
	if slices.ContainsFunc(p.trees, func(other *mirrorTree) bool { return other.name == name }) {
		return console.Usagef("two directories would be mirrored as %q: publish one of them separately, with --as", name)
	}
	t := &mirrorTree{job: p, arg: arg, name: name, isKnown: map[string]bool{}}
	t.Source = &mirror.Source{
		Dir: arg.path, Exclude: arg.exclude.Patterns(), Digests: mirror.LoadDigests(digestsPath(arg.path), arg.path),
		Log: cmp.Or(p.Logger, slog.New(slog.DiscardHandler)), MaxEntries: mirror.MaxEntries, Select: t.selectIn,
		OnError: func(name string, err error) { t.left.addError(t.entry(name).at, err) },
	}
	p.trees = append(p.trees, t)
	return mirror.CheckSource(arg.path)
}

// digestsPath returns the file for the digests of a directory, or "" if there is none.
func digestsPath(dir string) string {
	cache, err := os.UserCacheDir()
	dir = disk.ResolveExisting(dir) + string(filepath.Separator)
	cache = disk.ResolveExisting(filepath.Join(cache, digestsDir))
	if err != nil || strings.HasPrefix(cache, dir) { // Nothing is written into a source.
		return ""
	}
	_ = disk.OS.MkdirAll(cache, 0o700) // Without it, each run reads the files.
	return filepath.Join(cache, tree.Tag(dir+"\n"))
}

func (t *mirrorTree) entry(name string) treeEntry {
	return treeEntry{at: t.prefix() + filepath.FromSlash(name), name: t.name + "/" + name, rel: name, from: t.arg}
}

func (t *mirrorTree) prefix() string {
	return strings.TrimSuffix(t.Dir, string(filepath.Separator)) + string(filepath.Separator)
}

// selectIn implements mirror.Source.Select.
func (t *mirrorTree) selectIn(dir string) func(string, fs.FileInfo) fs.FileInfo {
	p, secrets := t.job, t.job.Secrets
	secrets.WasSent = func(path string, info fs.FileInfo) bool {
		_, isKnown := t.Digests.Recall(filepath.ToSlash(strings.TrimPrefix(path, t.prefix())), info)
		return isKnown
	}
	isSecret := secrets.In(filepath.Join(t.Dir, filepath.FromSlash(dir)))
	return func(name string, listed fs.FileInfo) fs.FileInfo {
		e := t.entry(name)
		info, _ := p.choose(e, listed, isSecret, &t.left)
		if info == nil || info.IsDir() {
			return info
		}
		if p.links.guard != nil {
			if err := p.links.guard.OwnRefusal(access.Publish, e.name); err != nil {
				t.left.addError(e.at, err)
				return nil
			}
		}
		if info.Mode().Type() != listed.Mode().Type() {
			t.followed = append(t.followed, e.at)
		}
		return info
	}
}

// takeOmissions returns what has been left out, or sent in place of a link, unless it has been returned before.
func (t *mirrorTree) takeOmissions() (news omissions, followed []string) {
	if len(t.isKnown) > mirror.MaxEntries {
		clear(t.isKnown)
	}
	isOld := func(path string) bool {
		defer func() { t.isKnown[path] = true }()
		return t.isKnown[path]
	}
	for why, all := range t.left.paths {
		news.paths[why] = slices.DeleteFunc(all, func(o omission) bool { return isOld(fmt.Sprint(why, o.path)) })
	}
	followed = slices.DeleteFunc(t.followed, isOld)
	t.left = omissions{}
	t.followed = nil
	return news, followed
}

// scanSources lists the sources. With --stay, it keeps following them until ctx is done.
func (r *mirrorRun) scanSources(ctx context.Context) error {
	for _, t := range r.trees {
		_ = r.links.guard.CheckOwn(ctx, access.Publish, t.name+"/*") // It waits for a newer roster if this one denies that.
		if r.Check {
			t.Digests.Distrust()
		}
		if !r.Stay {
			r.scan(ctx, t)
			continue
		}
		r.work.Go(func() {
			wasPaused := false
			for snapshot, err := range t.Follow(ctx) {
				if err != nil {
					r.warn("publishing is paused: " + console.Escape(err.Error()))
				} else if wasPaused {
					r.print(func() { fmt.Fprintln(r.Stderr, "zyre: publishing of", console.Escape(t.Dir), "has resumed") })
				}
				wasPaused = err != nil
				r.noteScan(t, snapshot)
			}
		})
	}
	if !r.Stay && r.mirrored.Load() == 0 {
		return errors.Join(errors.New("there are no files to publish"), r.left.failure())
	}
	return context.Cause(ctx)
}

// scan brings a source of a single run up to date, or ends that run.
func (r *mirrorRun) scan(ctx context.Context, t *mirrorTree) {
	t.scanning.Lock()
	defer t.scanning.Unlock()
	if snapshot, err := t.Scan(ctx); err != nil {
		r.stop(err)
	} else {
		r.noteScan(t, snapshot)
	}
}

// noteScan makes a snapshot the latest of its source, and reports what is new about its omissions. It may be nil.
func (r *mirrorRun) noteScan(t *mirrorTree, snapshot *mirror.Snapshot) {
	news, followed := t.takeOmissions()
	r.print(func() {
		old := t.latest.Swap(snapshot)
		r.mirrored.Add(int64(cmp.Or(snapshot, &mirror.Snapshot{}).Files - cmp.Or(old, &mirror.Snapshot{}).Files))
		if r.Stay {
			r.version++
			r.wakeAll()
		}
		if r.Stay && old != nil { // These are routine in a tree that is in use.
			news.paths[excluded] = nil
		}
		news.report(r.Stderr, r.Logger)
		warnOfFollowed(r.Stderr, followed)
		for why := 0; why < len(news.paths) && !r.Stay; why++ {
			r.left.paths[why] = append(r.left.paths[why], news.paths[why]...)
		}
	})
}

// awaitSources waits until none of the directories is missing or empty, and reports whether that has happened.
func awaitSources(ctx context.Context, dirs []string, warnings io.Writer) bool {
	for _, dir := range dirs {
		for hasWarned := false; ; hasWarned = true {
			err := mirror.CheckSource(console.ExpandHome(dir))
			if !errors.Is(err, fs.ErrNotExist) {
				break
			}
			if !hasWarned {
				lookup.Warn(warnings, "publishing is paused: "+console.Escape(err.Error()))
			}
			if clock.Sleep(ctx, idleCheckInterval) != nil {
				return false
			}
		}
	}
	return true
}
