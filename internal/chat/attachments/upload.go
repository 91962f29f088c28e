package attachments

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

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// uploadIdleTimeout discards the staged files of a seat that has added nothing to any of them.
const uploadIdleTimeout = time.Hour

// Errors of an Upload.
var (
	// ErrOffset means that Append was not called with the current offset.
	ErrOffset = errors.New("the offset does not match the number of bytes uploaded so far")
	// ErrUploadGone means that an upload has been removed from the staging area.
	ErrUploadGone = errors.New("the upload has expired, or was already sent or canceled")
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
	guest string
	id    string
	name  string
	space *reservation

	modified atomic.Int64

	// The store's claim on id guards the following fields, and the file.
	sum  hash.Hash
	size int64 // differs from the reservation after Edit
}

// CheckUpload returns an error if no limit could allow a file with this path and size.
func CheckUpload(path string, size int64) error {
	switch {
	case size < 0:
		return errors.New("the file size is negative")
	case len(path) > maxPathBytes:
		return fmt.Errorf("the path of a file exceeds %d bytes: send it from a directory with shorter names", maxPathBytes)
	case size > model.MaxFile:
		return fmt.Errorf("%w: attachments are limited to %s; send it with zyre publish", ErrTooLarge, usertext.PreciseSize(model.MaxFile))
	}
	return nil
}

// Stage reserves space for a file that CheckUpload accepts, from a guest or, for "", from the host. counted means
// that it counts towards Limits.Inbox. The error matches ErrNoSpace if the file does not fit.
func (s *Store) Stage(guest, path string, size int64, counted bool) (*Upload, error) {
	dir, err := s.ensureDir()
	if err != nil {
		return nil, err
	}
	sender := model.Address{Guest: guest}
	u := &Upload{guest: guest, id: rand.Text(), name: cleanPath(path), size: size, sum: sha256.New()}
	u.space, err = s.reserve(&reservation{path: filepath.Join(dir, u.id+uploadSuffix), size: size, counted: counted, sender: sender})
	if err != nil {
		return nil, err
	}
	err = s.register(u)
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
func (s *Store) register(u *Upload) error {
	guest := u.guest
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.staging[guest]
	switch {
	case s.closed:
		return errEnded
	case st != nil && len(st.uploads) >= model.MaxBatch:
		return fmt.Errorf("%w: send up to %d files at a time", ErrNoSpace, model.MaxBatch)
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

func (s *Store) discardAll(st *staging) {
	s.mu.Lock()
	uploads := st.all()
	s.mu.Unlock()
	for _, u := range uploads {
		u.Discard()
	}
}

// expireAfter sets when the staged files of a seat are discarded.
func (s *Store) expireAfter(guest string, d time.Duration) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if st := s.staging[guest]; st != nil {
		st.expiry.Reset(d)
	}
}

// DiscardStaged discards the staged files of a guest in the background. It never waits for the disk.
func (s *Store) DiscardStaged(guest string) { s.expireAfter(guest, 0) }

// Staged returns a file that a guest, or the host for "", has staged, unless it was committed or discarded, or has
// expired.
func (s *Store) Staged(guest, id string) (*Upload, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	st := s.staging[guest]
	if st == nil {
		return nil, false
	}
	u, ok := st.uploads[id]
	return u, ok
}

// ID returns the key for Store.Staged.
func (u *Upload) ID() string { return u.id }

// Guest returns the ID of the guest who has staged the file, or "" for the host.
func (u *Upload) Guest() string { return u.guest }

// Path returns the relative path under which the file will be sent.
func (u *Upload) Path() string { return u.name }

// Size returns the size that was passed to Stage.
func (u *Upload) Size() int64 { return u.space.size }

// Offset returns the number of bytes received so far. It never blocks.
func (u *Upload) Offset() int64 { return u.space.written.Load() }

// SetModified sets the modification time that is sent with the file, in Unix milliseconds.
func (u *Upload) SetModified(at int64) { u.modified.Store(at) }

func (u *Upload) isStaged() bool {
	_, ok := u.space.store.Staged(u.guest, u.id)
	return ok
}

// Append writes r to the end of the file, and returns the new offset. What was written before an error is
// kept. The error is ErrOffset if offset is not the current one, and matches ErrTooLarge if r is longer than
// the rest of the file. Append waits for a concurrent call to return.
func (u *Upload) Append(ctx context.Context, offset int64, r io.Reader) (int64, error) {
	release, err := u.space.store.claims.Lock(ctx, u.id)
	if err != nil {
		return u.Offset(), err
	}
	defer release()
	switch {
	case !u.isStaged():
		return u.Offset(), ErrUploadGone
	case offset != u.Offset():
		return u.Offset(), ErrOffset
	}
	file, err := disk.OS.OpenFile(u.space.path, os.O_WRONLY|os.O_APPEND, 0)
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
		return 0, ErrUploadGone
	}
	if u := r.upload; n > 0 {
		u.space.store.expireAfter(u.guest, uploadIdleTimeout)
	}
	return n, err
}

// Edit lets change modify a complete upload in place, and hashes it again if it has changed. The file
// must not grow. If Edit fails after it has called change, the upload is discarded.
func (u *Upload) Edit(ctx context.Context, change func(*os.File) (changed bool, err error)) error {
	release, err := u.space.store.claims.Lock(ctx, u.id)
	if err != nil {
		return err
	}
	defer release()
	if err := u.CheckComplete(); err != nil {
		return err
	}
	file, err := disk.OS.OpenFile(u.space.path, os.O_RDWR, 0)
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

// CheckComplete returns an error unless the upload is still staged, and all its bytes have arrived.
func (u *Upload) CheckComplete() error {
	switch {
	case !u.isStaged():
		return ErrUploadGone
	case u.Offset() < u.Size():
		return fmt.Errorf("only %d of the %d bytes of %s have arrived", u.Offset(), u.Size(), u.name)
	}
	return nil
}

// Commit moves a complete upload into the store. It first calls use with the digest.
func (u *Upload) Commit(ctx context.Context, use func(sum string)) (model.File, error) {
	release, err := u.space.store.claims.Lock(ctx, u.id)
	if err != nil {
		return model.File{}, err
	}
	defer release()
	if err := u.CheckComplete(); err != nil {
		return model.File{}, err
	}
	defer u.Discard()
	file := model.File{Name: u.name, Size: u.size, SHA256: model.HexSum(u.sum), Modified: u.modified.Load()}
	use(file.SHA256)
	return file, u.space.store.commit(u.space.path, file)
}

// Discard deletes the staged file and releases its space. It does nothing if the file was sent.
func (u *Upload) Discard() {
	store := u.space.store
	store.mu.Lock()
	if st := store.staging[u.guest]; st != nil {
		delete(st.uploads, u.id)
		if len(st.uploads) == 0 {
			st.expiry.Stop()
			delete(store.staging, u.guest)
		}
	}
	store.mu.Unlock()
	_ = disk.OS.Remove(u.space.path) // if that fails, prune deletes it later
	u.space.release()
}

// CopyFile fills an empty upload from a file. It fails if the file changes meanwhile, unless it only grows, as a
// log does.
func (u *Upload) CopyFile(ctx context.Context, path string) error {
	f, err := disk.OpenShared(path)
	if err != nil {
		return err
	}
	defer f.Close() // it is only read
	before, err := f.Stat()
	if err != nil {
		return err
	}
	u.SetModified(before.ModTime().UnixMilli())
	copied, err := u.Append(ctx, 0, io.LimitReader(f, u.Size()))
	if err != nil {
		return err
	}
	after, err := f.Stat()
	if err != nil {
		return err
	}
	wasRewritten := !after.ModTime().Equal(before.ModTime()) && after.Size() <= before.Size()
	if wasRewritten || copied < u.Size() {
		return fmt.Errorf("%s changed while it was being copied: send it again", path)
	}
	return nil
}
