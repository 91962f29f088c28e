package talk

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/internal/text/usertext"
)

// uploadIdleTimeout discards the staged files of a seat that has added nothing to any of them.
const uploadIdleTimeout = time.Hour

// Errors of an Upload.
var (
	// ErrOffset means that Append was not called with the current offset.
	ErrOffset = errors.New("the offset does not match the number of bytes uploaded so far")

	errUploadGone = errors.New("the upload has expired, or was already sent or canceled")
)

// staging contains the staged files of one seat. They expire together, because the first file of a batch
// may have to wait long for the last.
type staging struct {
	uploads map[string]*Upload // guarded by the store's mu
	expiry  *time.Timer
}

func (st *staging) all() []*Upload { return slices.Collect(maps.Values(st.uploads)) }

// An Upload is a file that is being added to the store, and has not been sent yet. Its disk space is
// reserved, for a guest as the content arrives. It is safe for concurrent use.
type Upload struct {
	seat  *Seat
	id    string
	name  string
	space *reservation

	modified atomic.Int64

	writing semaphore // guards the following fields, and the file
	sum     hash.Hash
	size    int64 // differs from the reservation after Edit
}

// MaxUpload returns the size of the largest file that the seat may stage.
func (s *Seat) MaxUpload() int64 {
	limits := s.chat.files.limits
	most := min(MaxFile, cmp.Or(limits.File, MaxFile), cmp.Or(limits.Inbox, MaxFile))
	if s.guest != "" {
		return min(most, limits.Upload)
	}
	return most
}

// Stage reserves space for a file of size bytes, which will be sent under a slash-separated relative
// path. The error matches ErrTooLarge or ErrNoSpace if a limit rejects the file.
func (s *Seat) Stage(path string, size int64) (*Upload, error) {
	limits := s.chat.files.limits
	if s.guest != "" && size > limits.Upload {
		return nil, fmt.Errorf("%w: a guest can send up to %s (--max-upload)", ErrTooLarge, usertext.PreciseSize(limits.Upload))
	}
	if err := limits.checkFile(size); err != nil {
		return nil, err
	}
	return s.stage(path, size, true)
}

// StageLocal is like Stage for a file that the host sends from their own disk. Only Limits.Reserve applies.
func (c *Chat) StageLocal(path string, size int64) (*Upload, error) {
	return c.host.stage(path, size, false)
}

func (s *Seat) stage(path string, size int64, counted bool) (*Upload, error) {
	store := s.chat.files
	switch {
	case size < 0:
		return nil, errors.New("the file size is negative")
	case len(path) > maxPathBytes:
		return nil, fmt.Errorf("the path of a file exceeds %d bytes: send it from a directory with shorter names", maxPathBytes)
	case size > MaxFile:
		return nil, fmt.Errorf("%w: attachments are limited to %s; send it with zyre publish", ErrTooLarge, usertext.PreciseSize(MaxFile))
	}
	s.chat.mu.Lock()
	err := s.checkSeated()
	s.chat.mu.Unlock()
	if err != nil {
		return nil, err
	}
	dir, err := store.ensureDir()
	if err != nil {
		return nil, err
	}
	sender := Address{Guest: s.guest}
	u := &Upload{seat: s, id: rand.Text(), name: cleanPath(path), size: size, sum: sha256.New(), writing: make(semaphore, 1)}
	u.space, err = store.reserveFor(sender, filepath.Join(dir, u.id+uploadSuffix), size, counted)
	if err != nil {
		return nil, err
	}
	err = store.register(u)
	if err == nil {
		var file *os.File
		if file, err = disk.OpenFile(disk.OS, u.space.path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600); err == nil {
			err = file.Close()
		}
	}
	if err != nil {
		u.Discard()
		return nil, err
	}
	return u, nil
}

// register adds an upload to the staged files of its seat, unless that exceeds a quota.
func (s *fileStore) register(u *Upload) error {
	guest := u.seat.guest
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.staging[guest]
	switch {
	case s.closed:
		return errEnded
	case st != nil && len(st.uploads) >= MaxBatch:
		return fmt.Errorf("%w: send up to %d files at a time", ErrNoSpace, MaxBatch)
	case guest == "" && st.bytes()+u.size > s.quota:
		return fmt.Errorf("%w: send up to %s at a time, or use zyre publish", ErrNoSpace, usertext.PreciseSize(s.quota))
	case guest == "":
	case st.bytes()+u.size > s.limits.guestQuota():
		return fmt.Errorf("%w: a guest can upload up to %s at a time", ErrNoSpace, usertext.PreciseSize(s.limits.guestQuota()))
	}
	if st == nil {
		st = &staging{uploads: map[string]*Upload{}}
		st.expiry = time.AfterFunc(uploadIdleTimeout, func() { s.discardAll(st) })
		s.staging[guest] = st
	}
	st.uploads[u.id] = u
	st.expiry.Reset(uploadIdleTimeout)
	return nil
}

func (st *staging) bytes() (total int64) {
	if st == nil {
		return 0
	}
	for _, u := range st.uploads {
		total += u.space.size
	}
	return total
}

func (s *fileStore) discardAll(st *staging) {
	s.mu.Lock()
	uploads := st.all()
	s.mu.Unlock()
	for _, u := range uploads {
		u.Discard()
	}
}

// expireAfter sets when the staged files of a seat are discarded.
func (s *fileStore) expireAfter(guest string, d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.staging[guest]; st != nil {
		st.expiry.Reset(d)
	}
}

// Upload returns a file that this seat has staged, unless it was sent or discarded, or has expired.
func (s *Seat) Upload(id string) (*Upload, bool) {
	store := s.chat.files
	store.mu.Lock()
	defer store.mu.Unlock()
	st := store.staging[s.guest]
	if st == nil {
		return nil, false
	}
	u, ok := st.uploads[id]
	return u, ok
}

// ID returns the key for Seat.Upload.
func (u *Upload) ID() string { return u.id }

// Path returns the relative path under which the file will be sent.
func (u *Upload) Path() string { return u.name }

// Size returns the size that was passed to Stage.
func (u *Upload) Size() int64 { return u.space.size }

// Offset returns the number of bytes received so far. It never blocks.
func (u *Upload) Offset() int64 { return u.space.written.Load() }

// SetModified sets the modification time that is sent with the file, in Unix milliseconds.
func (u *Upload) SetModified(at int64) { u.modified.Store(at) }

func (u *Upload) isStaged() bool {
	_, ok := u.seat.Upload(u.id)
	return ok
}

// Append writes r to the end of the file, and returns the new offset. What was written before an error is
// kept. The error is ErrOffset if offset is not the current one, and matches ErrTooLarge if r is longer than
// the rest of the file. Append waits for a concurrent call to return.
func (u *Upload) Append(ctx context.Context, offset int64, r io.Reader) (int64, error) {
	if err := u.writing.acquire(ctx); err != nil {
		return u.Offset(), err
	}
	defer u.writing.release()
	switch {
	case !u.isStaged():
		return u.Offset(), errUploadGone
	case offset != u.Offset():
		return u.Offset(), ErrOffset
	}
	file, err := os.OpenFile(u.space.path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return offset, err
	}
	_, err = io.Copy(reservedWriter{u.space, file, u.sum}, uploadReader{u, disk.Cancelable(ctx, r)})
	if err == nil && u.Offset() == u.Size() {
		err = file.Sync()
	}
	return u.Offset(), cmp.Or(err, file.Close())
}

// An uploadReader keeps an upload from expiring while it makes progress, and fails once it is discarded.
type uploadReader struct {
	upload *Upload
	io.Reader
}

func (r uploadReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if !r.upload.isStaged() {
		return 0, errUploadGone
	}
	if seat := r.upload.seat; n > 0 {
		seat.chat.files.expireAfter(seat.guest, uploadIdleTimeout)
	}
	return n, err
}

// Edit lets change modify a complete upload in place, and hashes it again if it has changed. The file
// must not grow. If Edit fails after it has called change, the upload is discarded.
func (u *Upload) Edit(ctx context.Context, change func(*os.File) (changed bool, err error)) error {
	if err := u.writing.acquire(ctx); err != nil {
		return err
	}
	defer u.writing.release()
	if err := u.checkComplete(); err != nil {
		return err
	}
	file, err := os.OpenFile(u.space.path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	changed, err := change(file)
	if err == nil && changed {
		u.sum.Reset()
		u.size, err = io.Copy(u.sum, io.NewSectionReader(file, 0, u.Size()+1))
	}
	if err == nil && u.size > u.Size() {
		err = fmt.Errorf("%w: it grew while it was being copied", ErrTooLarge)
	}
	if err = cmp.Or(err, file.Sync(), file.Close()); err != nil {
		u.Discard()
	}
	return err
}

func (u *Upload) checkComplete() error {
	switch {
	case !u.isStaged():
		return errUploadGone
	case u.Offset() < u.Size():
		return fmt.Errorf("only %d of the %d bytes of %s have arrived", u.Offset(), u.Size(), u.name)
	}
	return nil
}

// commit moves a complete upload into the store. It first calls use with the digest.
func (u *Upload) commit(ctx context.Context, use func(sum string)) (File, error) {
	if err := u.writing.acquire(ctx); err != nil {
		return File{}, err
	}
	defer u.writing.release()
	if err := u.checkComplete(); err != nil {
		return File{}, err
	}
	defer u.Discard()
	file := File{Name: u.name, Size: u.size, SHA256: model.HexSum(u.sum), Modified: u.modified.Load()}
	use(file.SHA256)
	return file, u.space.store.commit(u.space.path, file)
}

// Discard deletes the staged file and releases its space. It does nothing if the file was sent.
func (u *Upload) Discard() {
	store := u.space.store
	store.mu.Lock()
	if st := store.staging[u.seat.guest]; st != nil {
		delete(st.uploads, u.id)
		if len(st.uploads) == 0 {
			st.expiry.Stop()
			delete(store.staging, u.seat.guest)
		}
	}
	store.mu.Unlock()
	_ = os.Remove(u.space.path) // if that fails, prune deletes it later
	u.space.release()
}
