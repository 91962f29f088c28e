package publish

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/service"
)

// mirroring is the part of a Job that only --mirror uses.
type mirroring struct {
	trees   []*mirrorTree
	index   *digestIndex
	reserve reserve
	watch   sourceWatch
	mirror  *mirrorRun

	deleted  int // copies, at all receivers
	mirrored int // comparisons that have succeeded
	compared int // and those that have found any reserved file
}

// addTree adds an argument of --mirror.
func (p *Job) addTree(source, name string) error {
	if info, err := os.Stat(source); err == nil && !info.IsDir() {
		return console.Usagef("--mirror needs directories, but %s is a file: publish it separately", console.Escape(source))
	}
	name = path.Clean(name)
	if slices.ContainsFunc(p.trees, func(other *mirrorTree) bool { return other.name == name }) {
		return console.Usagef("two directories would be mirrored as %q: publish one of them separately, with --as", name)
	}
	dir := transfer.MirrorSource{Dir: source, Exclude: p.Exclude.Below(source), Skips: p.Secrets.IsSecret, Mounts: p.sources.mounts}
	p.trees = append(p.trees, &mirrorTree{dir, name, sourceTags(source)})
	return transfer.CheckMirrorSource(source)
}

// useIndex loads the index of the arguments.
func (p *Job) useIndex(args []string) {
	p.index = loadIndex(args)
	p.Secrets.WasSent = func(path string, info fs.FileInfo) bool {
		_, isKnown := p.index.Recall(p.absolute(path), info)
		return isKnown
	}
}

// prepareMirror sets p.mirror, once the files are listed.
func (p *Job) prepareMirror(ctx context.Context, m *service.Mesh) {
	p.mirror = &mirrorRun{job: p, mesh: m, node: m.Node(), started: make(chan struct{}), receivers: map[engine.Identity]*mirrorReceiver{}}
	p.mirror.auditDue = make(chan struct{}, 1)
	p.mirror.ctx, p.mirror.stop = context.WithCancel(ctx)
	p.mirror.dirs.Store(new(slices.Clone(p.modes.dirs)))
	p.watch = sourceWatch{isRecent: true, disks: p.mirror.disks()}
	p.reserve.files = make(map[string]*reservedFile, len(p.files))
	p.reserve.dirs = map[string]fs.FileInfo{}
	for _, dir := range p.modes.dirs {
		p.reserve.dirs[dir.Name] = dir.Info
	}
}

// startMirror begins the comparisons. Call stop before the tracker stops.
func (p *Job) startMirror(m *service.Mesh, publisher *rollout.Publisher) (stop func()) {
	if !p.Mirror {
		return func() {}
	}
	p.mirror.start(rollout.NewOne(m, publisher))
	return func() {
		p.mirror.close()
		p.saveIndex()
	}
}

func (p *Job) saveIndex() {
	err := p.index.save(func(yield func(string, fs.FileInfo) bool) {
		for _, f := range p.files {
			if !yield(p.absolute(f.path), f.info) {
				return
			}
		}
	})
	if err != nil && p.Logger != nil {
		p.Logger.Warn("cannot save the digests, so the next run reads the files again: set XDG_CACHE_HOME to a writable directory", "error", err)
	}
}

// reportMirror prints the results of new comparisons, and reports whether others are in progress.
func (p *Job) reportMirror(out *transfer.Printer) (isBusy bool) {
	if !p.Mirror {
		return false
	}
	news, warnings, isBusy := p.mirror.takeNews()
	for _, c := range news {
		p.deleted += c.deleted
		if c.failure == "" {
			p.mirrored++
		}
		if c.current != nil {
			p.compared++
		}
		out.Clear()
		if c.deleted > 0 {
			out.Linef("%s %-9s %s at %s", out.Clock(), "DELETED", console.Count(c.deleted, "file"), c.label)
		}
		if len(c.adopted) > 0 {
			out.Linef("%s %-9s %s at %s", out.Clock(), "ADOPTED", console.Count(len(c.adopted), "file"), c.label)
		}
		for _, text := range c.warnings {
			if !slices.Contains(c.before, text) {
				lookup.Warn(p.Stderr, c.label+": "+text)
			}
		}
	}
	for _, text := range warnings {
		out.Clear()
		lookup.Warn(p.Stderr, text)
	}
	return isBusy
}

// coverDeletions turns a confirmation into a failure if that receiver's copy has not been mirrored.
func (p *Job) coverDeletions(r *rollout.Report) {
	if !p.Mirror || r.Type != rollout.Confirmed {
		return
	}
	if failure := p.mirror.failureOf(r.Peer); failure != "" {
		r.Type = rollout.Failed
		r.Reason = failure
	}
}

// mirrorFailure returns an error if no receiver has a mirror, or one that has not declined the files has none.
func (p *Job) mirrorFailure() error {
	switch {
	case !p.Mirror:
	case p.mirrored == 0:
		return errors.New("no receiver has confirmed the deletions: see the warnings for the reason")
	case p.hasUnmirroredReceiver():
		return errors.New("a receiver has not confirmed the deletions: " + selectionAdvice)
	}
	return nil
}

// deletions returns the end of the summary.
func (p *Job) deletions() string {
	if !p.Mirror {
		return ""
	}
	return fmt.Sprintf("; %d deleted", p.deleted)
}
