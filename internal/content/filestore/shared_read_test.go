package filestore

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"io"
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
)

// unreadable fails the test if it is read.
type unreadable struct{ t *testing.T }

func (u unreadable) ReadAt([]byte, int64) (int, error) {
	u.t.Error("the file was read once more")
	return 0, errors.ErrUnsupported
}

// The digest is correct whichever ranges are sent during hashing. A file that is sent quickly and
// in order is read only once.
func TestFileIsHashedAsItIsSent(t *testing.T) {
	const step, size = 1 << 20, 3*sharedBytes + 12345
	data := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{1}).Read(data)
	send := func(s *sharedRead, from, to int) {
		for off := from; off < to; off += step {
			s.sent(data[off:min(off+step, to)], int64(off))
		}
	}
	for name, c := range map[string]struct {
		send func(*sharedRead)
		file io.ReaderAt
	}{
		"all":     {func(s *sharedRead) { send(s, 0, size) }, unreadable{t}},
		"slowly":  {func(s *sharedRead) { send(s, 0, 3*step); <-time.After(time.Second); send(s, 3*step, size) }, bytes.NewReader(data)},
		"in part": {func(s *sharedRead) { send(s, 0, 2*sharedBytes) }, bytes.NewReader(data)},
		"a gap":   {func(s *sharedRead) { send(s, 0, sharedBytes); send(s, 2*sharedBytes, size) }, bytes.NewReader(data)},
		"twice":   {func(s *sharedRead) { send(s, 0, 2*step); send(s, 0, size) }, bytes.NewReader(data)},
		"nothing": {func(*sharedRead) {}, bytes.NewReader(data)},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, sum, got := newSharedRead(size), newDigester(false), filemq.Entry{}
				var sending sync.WaitGroup
				defer sending.Wait()
				sending.Go(func() {
					synctest.Wait() // until read is waiting
					c.send(s)
				})
				if err := s.read(t.Context(), sum, c.file); err != nil {
					t.Fatal(err)
				}
				if sum.fill(&got); got.Size != size || got.SHA256 != sha256.Sum256(data) {
					t.Errorf("%d bytes, %s", got.Size, got.SHA256)
				}
			})
		})
	}
}
