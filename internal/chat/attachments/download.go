package attachments

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"iter"
	"os"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// progressInterval is how often a download that waits for another one reports its progress.
const progressInterval = 200 * time.Millisecond

// ErrWrongContent means that a download has ended with another size or digest than was announced.
var ErrWrongContent = errors.New("the received file does not match the announced checksum")

// A Download is the transfer of an attachment into the store, or to a path outside it. Call Claim and Reserve, or
// ReserveOutside, then CopyFrom or Resume, and then Commit if it is for the store.
type Download struct {
	File        model.File
	Sender      zyre.ID
	IsWhispered bool
	IsPrefetch  bool             // nobody has asked for the file, so it evicts nothing
	Progress    func(have int64) // may be nil

	space     *reservation
	isOutside bool
}

// partName returns the name of an incomplete download in the store. That of a whisper includes the sender,
// who could otherwise stall another person's file just by offering its digest.
func (d *Download) partName() string {
	if d.IsWhispered {
		return d.File.SHA256 + "." + d.Sender.String() + partSuffix
	}
	return d.File.SHA256 + partSuffix
}

// Claim waits until no other download of the same file is running, and reports the progress of that one meanwhile.
func (s *Store) Claim(ctx context.Context, d *Download) (release func(), err error) {
	if _, err := s.ensureDir(); err != nil {
		return nil, err
	}
	name := d.partName()
	for {
		brief, cancel := context.WithTimeout(ctx, progressInterval)
		release, err = s.claims.Lock(brief, strings.TrimSuffix(name, partSuffix))
		cancel()
		if err == nil || ctx.Err() != nil {
			return release, err
		}
		if info, err := os.Stat(s.Path(name)); err == nil && d.Progress != nil {
			d.Progress(info.Size())
		}
	}
}

// HasPart reports whether the store has the beginning of a download.
func (s *Store) HasPart(d *Download) bool { return s.Exists(d.partName()) }

// Reserve waits for a download slot in the sender's budget, and reserves space in the store. It may evict cached
// copies. The error matches ErrNoSpace if the file does not fit.
func (s *Store) Reserve(ctx context.Context, d *Download, sender Budget) (release func(), err error) {
	finish := func() {}
	if !d.IsPrefetch { // those run one at a time for each sender, and must not delay the user's
		if err := s.downloads.acquire(ctx, sender); err != nil {
			return nil, err
		}
		finish = func() {
			s.PruneIfFull(d.File)
			s.downloads.release(sender)
		}
	}
	d.space, err = s.reserve(&reservation{
		path: s.Path(d.partName()), size: d.File.Size, counted: true, sender: model.Address{Node: d.Sender}, isPrefetch: d.IsPrefetch,
	})
	if err != nil {
		finish()
		return nil, err
	}
	return func() {
		d.space.release()
		finish()
	}, nil
}

// ReserveOutside reserves space for a download to a path outside the store.
func (s *Store) ReserveOutside(d *Download, path string) (release func(), err error) {
	if err := s.limits.CheckFile(d.File.Size); err != nil {
		return nil, err
	}
	d.isOutside = true
	d.space, err = s.reserve(&reservation{path: path, size: d.File.Size, sender: model.Address{Node: d.Sender}})
	if err != nil {
		return nil, err
	}
	return d.space.release, nil
}

// Commit adds a complete download to the store.
func (s *Store) Commit(d *Download) error { return s.commit(d.space.path, d.File) }

// Discard deletes what has been downloaded so far.
func (d *Download) Discard() error { return disk.OS.Remove(d.space.path) }

// CopyFrom completes a download from a local file.
func (d *Download) CopyFrom(ctx context.Context, saved *os.File) error {
	part, err := disk.OpenFile(disk.OS, d.space.path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	d.space.written.Store(0)
	sum := sha256.New()
	_, err = io.Copy(reservedWriter{d.space, part, sum}, disk.Cancelable(ctx, io.NewSectionReader(saved, 0, d.File.Size)))
	if err == nil && model.HexSum(sum) != d.File.SHA256 {
		err = ErrWrongContent
	}
	return cmp.Or(err, part.Sync(), part.Close())
}

func (d *Download) report() {
	if have := d.space.written.Load(); d.Progress != nil && have > 0 {
		d.Progress(have)
	}
}

// Resume requests the missing part of the file, appends it, and verifies the result.
func (d *Download) Resume(ctx context.Context, request func(offset int64) iter.Seq2[[]byte, error]) (err error) {
	var part *os.File
	if d.isOutside {
		part, err = disk.OS.OpenFile(d.space.path, os.O_RDWR|os.O_CREATE, 0o666)
	} else {
		part, err = disk.OpenFile(disk.OS, d.space.path, os.O_RDWR|os.O_CREATE, 0o600)
	}
	if err != nil {
		return err
	}
	defer part.Close()
	sum := sha256.New()
	have, err := io.Copy(sum, disk.Cancelable(ctx, part))
	if err != nil {
		return err
	}
	if have > d.File.Size {
		return ErrWrongContent
	}
	d.space.written.Store(have)
	d.report()
	w := reservedWriter{d.space, part, sum}
	for piece, err := range request(have) {
		if err != nil {
			return err
		}
		if _, err := w.Write(piece); err != nil {
			return err
		}
		d.report()
	}
	if d.space.written.Load() == d.File.Size && model.HexSum(sum) == d.File.SHA256 {
		return cmp.Or(part.Sync(), part.Close())
	}
	if have == 0 || part.Truncate(0) != nil {
		return ErrWrongContent
	}
	return d.Resume(ctx, request) // The wrong bytes may be from another source.
}
