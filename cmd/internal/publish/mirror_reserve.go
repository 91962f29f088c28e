package publish

import (
	"context"
	"encoding/hex"
	"io/fs"
	"path"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// A reserve contains the files of a single --mirror run whose digests are known without reading them. They are
// published only if a receiver lacks them, so that an unchanged file costs little more than a stat at each end.
// The zero value is empty.
type reserve struct {
	// These are not modified once the other files are published.
	files map[string]*reservedFile // by name
	order []*reservedFile          // as they were listed, which keeps those of a directory together
	dirs  map[string]fs.FileInfo   // by name

	mu       sync.Mutex
	released int // guarded by mu
}

type reservedFile struct {
	publishedFile
	sha256     string
	isReleased bool // guarded by reserve.mu; the outbox has published it, or has found that it cannot
}

// keepInReserve adds a file to the reserve if that is possible.
func (p *Job) keepInReserve(f publishedFile) bool {
	if !p.Mirror || p.Stay || p.Reinstall || p.Force { // With Force, the offer of an identical file takes it over.
		return false
	}
	digests, isKnown := p.index.Recall(p.absolute(f.path), f.info)
	if f.target != "" {
		digests.SHA256 = treeentry.LinkDigest(f.target)
		isKnown = p.links.allows(f.name, f.target)
	}
	if isKnown {
		reserved := &reservedFile{publishedFile: f, sha256: hex.EncodeToString(digests.SHA256[:])}
		p.reserve.files[f.name] = reserved
		p.reserve.order = append(p.reserve.order, reserved)
	}
	return isKnown
}

// count returns how many files have not been released.
func (r *reserve) count() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.files) - r.released
}

// holds reports whether a file is reserved, and has not been released.
func (r *reserve) holds(name string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.files[name]
	return f != nil && !f.isReleased
}

// held returns the files that have not been released.
func (r *reserve) held() (files []*reservedFile) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, f := range r.order {
		if !f.isReleased {
			files = append(files, f)
		}
	}
	return files
}

// Reserved implements rollout.Mirror.
func (m *mirrorRun) Reserved() []engine.File { return inGroups(m.job.reserve.held(), m.job.Groups) }

func inGroups(files []*reservedFile, groups []string) []engine.File {
	all := make([]engine.File, 0, len(files)*len(groups))
	for _, group := range groups {
		for _, f := range files {
			all = append(all, engine.File{Group: group, Name: f.name, SHA256: f.sha256})
		}
	}
	return all
}

// releaseExcept publishes the reserved files other than those for which isCurrent is true.
func (m *mirrorRun) releaseExcept(ctx context.Context, isCurrent func(*reservedFile) bool) {
	m.releasing.Lock()
	defer m.releasing.Unlock()
	r := &m.job.reserve
	files := slices.DeleteFunc(r.held(), isCurrent)
	if len(files) == 0 {
		return
	}
	for _, f := range files {
		_ = m.job.publishFile(m.job.content, f.publishedFile) // skipVanished tries again, and reports the error.
	}
	m.published(ctx, false)
	r.mu.Lock()
	for _, f := range files {
		f.isReleased = true
	}
	r.released += len(files)
	r.mu.Unlock()
	if m.job.tracker != nil {
		_ = m.job.tracker.Refresh() // It fails only when the run ends.
	}
}

func (m *mirrorRun) releaseAll(ctx context.Context) {
	m.releaseExcept(ctx, func(*reservedFile) bool { return false })
}

// isCopiedAs reports whether sending f would change nothing about c.
func (f *reservedFile) isCopiedAs(c *mirror.Copy) bool {
	isSame := c.State == mirror.Intact && c.SHA256 == f.sha256 && c.ModTime == framing.FileTime(f.info.ModTime())
	return isSame && (f.target != "" || hasModeOf(c, disk.AccessOf(f.info), 0o600&c.Mode)) // An adopted file may be read-only.
}

// hasModeOf reports whether a copy has the permissions that a receiver would give it.
func hasModeOf(c *mirror.Copy, original disk.Access, ownerBits int64) bool {
	limit := disk.Limit{Allowed: fs.FileMode(c.Allowed), IsAdopted: c.IsAdopted}
	has := disk.Access{Mode: fs.FileMode(c.Mode), Group: int(c.Group)}
	return !disk.HasModes || c.Mode == int64(limit.Of(original, has).ModeFor(has.Group))|ownerBits
}

// currentIn returns the files of a tree whose copies are up to date.
func (r *reserve) currentIn(top string, list rollout.Copies) (files []*reservedFile) {
	for c := range list.All() {
		if c.State != mirror.Directory {
			if f := r.files[top+"/"+c.Name]; f != nil && f.isCopiedAs(&c) {
				files = append(files, f)
			}
		} else if info := r.dirs[path.Join(top, c.Name)]; info != nil && !hasModeOf(&c, disk.AccessOf(info), 0o700) {
			return nil // The mode of a directory is sent with the files in it.
		}
	}
	return files
}
