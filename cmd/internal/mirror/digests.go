package mirror

import (
	"bytes"
	"encoding/binary"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// A stored cache is a sequence of frames: one with digestsHeader, and then one for each file. That has its
// disk.Version, an unused SHA-1, its SHA-256 and its path.
const (
	versionSize = 32
	digestAt    = versionSize + 20
	recordSize  = digestAt + len(tree.Digest{})
)

// digestsHeader is missing from a cache of 0.9.0 or 0.8.0, whose digests may have missed writes through a memory mapping.
const digestsHeader = "tracks mappings"

// Digests remembers the digests of the files in one directory. Losing them costs only time. It is safe for concurrent use.
type Digests struct {
	// TrustsTimes lets the digest of a file without a change time outlast the process.
	TrustsTimes bool

	path   string // "" if they are not stored
	prefix string // begins the stored paths

	mu        sync.Mutex
	records   map[string]digestRecord // guarded by mu; by name
	isUnsaved bool                    // guarded by mu
}

type digestRecord struct {
	version disk.Version
	digest  tree.Digest
	isSure  bool // any write changes the version
}

// LoadDigests reads the intact part of the digests of dir from a file. path is "" to store none.
func LoadDigests(path, dir string) *Digests {
	dir, _ = filepath.Abs(dir) // Without a working directory, it cannot be read either.
	d := &Digests{path: path, prefix: dir + string(filepath.Separator)}
	var rest []byte
	if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
		rest, _ = os.ReadFile(path) // Without it, the files are read.
	}
	rest, hasHeader := bytes.CutPrefix(rest, headerFrame())
	d.records = make(map[string]digestRecord, len(rest)/(2*recordSize)) // A path is about as long as a record.
	for body, ok := appendfile.ParseFrame(rest); hasHeader && ok && len(body) > recordSize; body, ok = appendfile.ParseFrame(rest) {
		number := func(i int) int64 { return int64(binary.BigEndian.Uint64(body[8*i:])) }
		if name, isBelow := bytes.CutPrefix(body[recordSize:], []byte(d.prefix)); isBelow {
			version := disk.Version{Size: number(0), ModTime: number(1), ChangeTime: number(2), Inode: uint64(number(3))}
			d.records[filepath.ToSlash(string(name))] = digestRecord{version, tree.Digest(body[digestAt:]), version != disk.Version{}}
		}
		rest = rest[appendfile.FrameHeadSize+len(body):]
	}
	return d
}

func headerFrame() []byte {
	return appendfile.AppendFrame(nil, func(b []byte) []byte { return append(b, digestsHeader...) })
}

// Recall returns the digest of a version of a file, and reports whether it is known.
func (d *Digests) Recall(name string, info fs.FileInfo) (_ tree.Digest, isKnown bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	r, isKnown := d.records[name]
	return r.digest, isKnown && r.version == disk.VersionOf(info)
}

// Names returns the files that the source had when it was last scanned, in no order.
func (d *Digests) Names() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Collect(maps.Keys(d.records))
}

func (d *Digests) remember(name string, r digestRecord) {
	d.mu.Lock()
	defer d.mu.Unlock()
	old, isKnown := d.records[name]
	d.isUnsaved = d.isUnsaved || !isKnown || (old != r && (old.isSure || r.isSure))
	d.records[name] = r
}

// Distrust makes the next scan read all files.
func (d *Digests) Distrust() { d.forgetAll(true) }

// forget makes the next scan read a file again, even in another run.
func (d *Digests) forget(name string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, isKnown := d.records[name]; isKnown {
		d.records[name] = digestRecord{}
		d.isUnsaved = true
	}
}

// forgetAll makes the next scan read the files whose versions may have missed a write and, with evenSure, the others.
func (d *Digests) forgetAll(evenSure bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for name, r := range d.records {
		if evenSure || !r.isSure {
			d.records[name] = digestRecord{}
			d.isUnsaved = d.isUnsaved || r.isSure
		}
	}
}

// keepOnly forgets the files that a listing lacks.
func (d *Digests) keepOnly(l tree.Listing) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before, listed := len(d.records), 0
	for _, e := range l {
		if e.Kind.HasContent() && !e.IsLink() { // Each of those has a record.
			listed++
		}
	}
	if listed != before {
		maps.DeleteFunc(d.records, func(name string, _ digestRecord) bool { return l.Get(name) == nil })
	}
	d.isUnsaved = d.isUnsaved || len(d.records) < before
}

// Save stores the digests, unless they are unchanged. It does not create their directory.
func (d *Digests) Save() error {
	frames := d.takeUnsaved()
	if frames == nil {
		return nil
	}
	dir, err := disk.OS.OpenRoot(filepath.Dir(d.path)) // Whoever can write to a source must not redirect this with a link.
	if err != nil {
		return err
	}
	defer dir.Close() // Its files are closed.
	return disk.Replace(dir, filepath.Base(d.path), 0o600, func(w io.Writer) error {
		_, err := w.Write(frames)
		return err
	})
}

func (d *Digests) takeUnsaved() (frames []byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.isUnsaved || d.path == "" {
		return nil
	}
	d.isUnsaved = false
	frames = headerFrame()
	for name, r := range d.records {
		if !r.isSure {
			r.version = disk.Version{} // It matches no file.
		}
		frames = appendfile.AppendFrame(frames, func(b []byte) []byte {
			for _, number := range [...]int64{r.version.Size, r.version.ModTime, r.version.ChangeTime, int64(r.version.Inode)} {
				b = binary.BigEndian.AppendUint64(b, uint64(number))
			}
			b = append(append(b, make([]byte, digestAt-versionSize)...), r.digest[:]...)
			return append(append(b, d.prefix...), filepath.FromSlash(name)...)
		})
	}
	return frames
}
