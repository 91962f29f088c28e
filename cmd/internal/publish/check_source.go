package publish

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io"
	"io/fs"
	"os"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/mirror"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// A batch ends with the file that brings it to one of these limits. The receivers read one batch while the
// publisher reads the next.
const (
	maxBatchFiles = 1024
	maxBatchBytes = 256 << 20
)

// A sourceReading is the reading of all files of a check, in batches.
type sourceReading struct {
	batches []*readBatch
	readers sync.WaitGroup
}

type readBatch struct {
	files  []readFile // their results are set before read is closed
	unread atomic.Int32
	read   chan struct{}
}

type readFile struct {
	*publishedFile
	batch  *readBatch
	sha256 string // in hex; "" after an error
	err    error
}

// readSource begins to read all files. Call finishReading afterwards.
func (p *Job) readSource(ctx context.Context) *sourceReading {
	s := new(sourceReading)
	var batch *readBatch
	var size int64
	for i := range p.files {
		if batch == nil || len(batch.files) == maxBatchFiles || size >= maxBatchBytes {
			batch = &readBatch{read: make(chan struct{})}
			s.batches = append(s.batches, batch)
			size = 0
		}
		batch.files = append(batch.files, readFile{publishedFile: &p.files[i], batch: batch})
		batch.unread.Add(1)
		size += p.files[i].size
	}
	queue := make(chan *readFile, len(p.files))
	for _, batch := range s.batches {
		for i := range batch.files {
			queue <- &batch.files[i]
		}
	}
	close(queue)
	p.absolute("") // The readers then only read workDir.
	for range min(runtime.GOMAXPROCS(0), mirror.MaxReaders) {
		s.readers.Go(func() {
			buffer := make([]byte, 256<<10)
			for f := range queue {
				f.sha256, f.err = p.readDigest(ctx, f.publishedFile, buffer)
				if f.batch.unread.Add(-1) == 0 {
					close(f.batch.read)
				}
			}
		})
	}
	return s
}

// readDigest reads a file that an ordinary run would send, and corrects the index if that has another digest for it.
func (p *Job) readDigest(ctx context.Context, f *publishedFile, buffer []byte) (string, error) {
	if err := cmp.Or(ctx.Err(), engine.CheckName(f.name), hooks.Guard(p.node).CheckOwn(ctx, access.Publish, f.name)); err != nil {
		return "", err
	}
	if f.target != "" {
		digest := treeentry.LinkDigest(f.target)
		return hex.EncodeToString(digest[:]), nil
	}
	file, err := disk.OpenShared(f.path)
	if err != nil {
		return "", err
	}
	defer file.Close() // opened read-only
	info, err := file.Stat()
	switch {
	case err != nil:
		return "", err
	case !info.Mode().IsRegular():
		return "", fs.ErrNotExist
	case !os.SameFile(info, f.info): // It may have become a link that leads outside.
		if err := f.from.check(f.path, info); err != nil {
			return "", err
		}
	}
	sum := sha256.New()
	if _, err := io.CopyBuffer(sum, disk.Cancelable(ctx, file), buffer); err != nil {
		return "", err
	}
	digest := [sha256.Size]byte(sum.Sum(nil))
	if known, isKnown := p.index.Recall(p.absolute(f.path), info); isKnown && known.SHA256 != digest {
		p.index.Forget(p.absolute(f.path))
	}
	return hex.EncodeToString(digest[:]), nil
}

// finishReading waits for the readers, and reports the files that are left out.
func (p *Job) finishReading(s *sourceReading) {
	s.readers.Wait()
	for _, batch := range s.batches {
		for _, f := range batch.files {
			if f.err != nil && !errors.Is(f.err, context.Canceled) {
				p.left.addError(f.path, f.err)
			}
		}
	}
	p.left.report(p.Stderr, p.Logger)
	p.saveIndex()
}
