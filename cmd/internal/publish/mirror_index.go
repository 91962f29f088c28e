package publish

import (
	"bytes"
	"encoding/binary"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// indexDir is where the indexes are, in the user's cache directory. The number is the version of the format.
const indexDir = "zyre/digests-1"

// The record of a file contains its disk.Version, its SHA-1 and its SHA-256. A stored index is a sequence of
// frames: one with indexHeader, and then each record followed by its path.
const (
	versionSize = 32
	recordSize  = versionSize + 20 + 32
)

// indexHeader is missing from an index of 0.9.0 or 0.8.0, whose digests may have missed writes through a memory
// mapping. Those releases take it for the end of the index.
const indexHeader = "tracks mappings"

// A digestIndex implements hooks.DigestCache for the directories of one command. Losing it costs only time.
type digestIndex struct {
	path string // "" if it is not stored

	mu      sync.Mutex
	records map[string][]byte // guarded by mu
	unsaved map[string][]byte // guarded by mu; the records from Remember, and nil after Forget
}

// loadIndex reads the intact part of the index of these directories.
func loadIndex(dirs []string) *digestIndex {
	x := &digestIndex{records: map[string][]byte{}, unsaved: map[string][]byte{}}
	cache, err := os.UserCacheDir()
	if err != nil {
		return x
	}
	cache = disk.ResolveExisting(filepath.Join(cache, indexDir))
	all := ""
	for _, dir := range dirs {
		dir = disk.ResolveExisting(console.ExpandHome(dir)) + string(filepath.Separator)
		if strings.HasPrefix(cache, dir) {
			return x // Nothing is written into a source.
		}
		all += dir + "\n"
	}
	x.path = filepath.Join(cache, mirror.Tag(all))
	rest, _ := disk.ReadFile(x.path) // Without it, the files are read.
	rest, hasHeader := bytes.CutPrefix(rest, headerFrame())
	if !hasHeader {
		return x
	}
	x.records = make(map[string][]byte, len(rest)/(2*recordSize)) // A path is about as long as a record.
	for body, ok := appendfile.ParseFrame(rest); ok && len(body) > recordSize; body, ok = appendfile.ParseFrame(rest) {
		x.records[string(body[recordSize:])] = body[:recordSize]
		rest = rest[appendfile.FrameHeadSize+len(body):]
	}
	return x
}

func headerFrame() []byte {
	return appendfile.AppendFrame(nil, func(b []byte) []byte { return append(b, indexHeader...) })
}

func appendVersion(b []byte, info fs.FileInfo) []byte {
	v := disk.VersionOf(info)
	for _, number := range [...]uint64{uint64(v.Size), uint64(v.ModTime), uint64(v.ChangeTime), v.Inode} {
		b = binary.BigEndian.AppendUint64(b, number)
	}
	return b
}

// Recall implements hooks.DigestCache.
func (x *digestIndex) Recall(path string, info fs.FileInfo) (d hooks.Digests, isKnown bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	digests, isKnown := bytes.CutPrefix(x.records[path], appendVersion(make([]byte, 0, versionSize), info))
	if isKnown {
		copy(d.SHA1[:], digests)
		copy(d.SHA256[:], digests[len(d.SHA1):])
	}
	return d, isKnown
}

// Remember implements hooks.DigestCache.
func (x *digestIndex) Remember(path string, info fs.FileInfo, d hooks.Digests) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.unsaved[path] = slices.Concat(appendVersion(nil, info), d.SHA1[:], d.SHA256[:])
}

// Forget implements hooks.DigestCache.
func (x *digestIndex) Forget(path string) {
	x.mu.Lock()
	defer x.mu.Unlock()
	delete(x.records, path)
	x.unsaved[path] = nil
}

// save stores the index, unless it is unchanged. It keeps only the listed versions, because any other has
// not been checked for secrets.
func (x *digestIndex) save(listed iter.Seq2[string, fs.FileInfo]) error {
	frames := x.takeUnsaved(listed)
	if frames == nil || x.path == "" {
		return nil
	}
	if err := disk.MkdirAll(filepath.Dir(x.path), 0o700); err != nil {
		return err
	}
	return disk.SaveBytes(x.path, 0o600, frames)
}

func (x *digestIndex) takeUnsaved(listed iter.Seq2[string, fs.FileInfo]) (frames []byte) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if len(x.unsaved) == 0 {
		return nil
	}
	frames = headerFrame()
	kept := make(map[string][]byte, len(x.records))
	for path, info := range listed {
		record, isNew := x.unsaved[path]
		if !isNew {
			record = x.records[path]
		}
		if bytes.HasPrefix(record, appendVersion(nil, info)) {
			kept[path] = record
			frames = appendfile.AppendFrame(frames, func(b []byte) []byte { return append(append(b, record...), path...) })
		}
	}
	x.records = kept
	clear(x.unsaved)
	return frames
}
