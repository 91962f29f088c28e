package attachments

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// recheckBytes is how much is written between checks of the free space, which other programs use too.
const recheckBytes = 16 << 20

// A reservation is disk space that is promised to a file while it is being written.
//
// The size of a file from a guest or a peer is only a claim. It has to fit, but others are denied only the
// space that the file has used so far, and a margin. So announcing a file blocks nobody else.
type reservation struct {
	store      *Store
	path       string
	size       int64
	counted    bool // it counts towards Limits.Inbox
	isPrefetch bool // nobody has asked for the file, so it evicts nothing
	written    atomic.Int64
	sender     model.Address // a local guest, a peer's node, or zero if the size is trusted
	held       atomic.Int64  // the part of size that other senders cannot use
}

// heldAgainst returns how much of the reservation is unavailable to a sender.
func (r *reservation) heldAgainst(sender model.Address) int64 {
	if r.sender == (model.Address{}) || r.sender == sender {
		return r.size
	}
	return max(r.held.Load(), r.written.Load())
}

// reserve reserves space for a file, which may be partly written already. If space is short and the file is
// for the store, it evicts cached copies. The caller must release the reservation.
func (s *Store) reserve(r *reservation) (*reservation, error) {
	r.store = s
	if info, err := os.Stat(r.path); err == nil {
		r.written.Store(min(info.Size(), r.size))
	}
	s.accounting.Lock()
	defer s.accounting.Unlock()
	s.mu.Lock()
	s.reserved[r] = true
	s.mu.Unlock()
	if err := s.makeSpace(r); err != nil {
		r.release()
		return nil, err
	}
	return r, nil
}

// hold makes sure that the first n bytes are held, unless the sender's files no longer fit. The margin at
// most doubles n, so that a few bytes cannot hold much.
func (r *reservation) hold(n int64) error {
	if r.sender == (model.Address{}) || n <= r.held.Load() {
		return nil
	}
	r.store.accounting.Lock()
	defer r.store.accounting.Unlock()
	if err := r.store.makeSpace(r); err != nil {
		return err
	}
	r.held.Store(min(r.size, n+min(n, recheckBytes)))
	return nil
}

func (r *reservation) release() {
	r.store.mu.Lock()
	defer r.store.mu.Unlock()
	delete(r.store.reserved, r)
}

// makeSpace returns an error unless all reservations, including r, fit within the limits. The caller must
// hold accounting.
func (s *Store) makeSpace(r *reservation) error {
	if err := s.checkGuestShare(r.sender); err != nil {
		return err
	}
	var unwritten, counted int64
	s.mu.Lock()
	for other := range s.reserved {
		held := other.heldAgainst(r.sender)
		unwritten += held - other.written.Load()
		if other.counted {
			counted += held
		}
	}
	exceedsQuota := s.used+counted > s.quota
	s.mu.Unlock()
	if r.isPrefetch && exceedsQuota {
		return ErrNoSpace
	}
	var lacking int64
	spare, reserve, isKnown := s.spareSpace(r.path)
	if isKnown {
		lacking = unwritten - spare
	}
	failure := diskFull(r.size, reserve)
	hasInboxLimit := r.counted && s.limits.Inbox > 0
	if lacking <= 0 && !hasInboxLimit {
		return nil
	}
	if filepath.Dir(r.path) != s.Path("") {
		return failure // the store may be on another disk, so evicting might not help
	}
	files := s.list()
	for _, f := range files {
		if f.rank != retention.HostsOwn {
			counted += f.Size()
		}
	}
	if excess := counted - s.limits.Inbox; hasInboxLimit && excess > lacking {
		lacking = excess
		failure = fmt.Errorf("%w for %s: this chat stores up to %s (--max-inbox)", ErrNoSpace, usertext.PreciseSize(r.size), usertext.PreciseSize(s.limits.Inbox))
	}
	cached := slices.DeleteFunc(files, func(f storedFile) bool { return r.isPrefetch || f.rank != retention.Cached })
	if totalSize(cached) < lacking || s.evict(cached, lacking) < lacking {
		return failure
	}
	return nil
}

// checkGuestShare returns an error if a guest's uploads do not fit in the quota next to those of the other
// guests. Each guest can use an equal share of it, whatever the others have uploaded.
func (s *Store) checkGuestShare(sender model.Address) error {
	if sender.Guest == "" {
		return nil
	}
	var own, others int64
	s.mu.Lock()
	defer s.mu.Unlock()
	for r := range s.reserved {
		switch {
		case r.sender == sender:
			own += r.size
		case r.sender.Guest != "":
			others += r.heldAgainst(sender)
		}
	}
	exceedsShare := own > s.quota/model.MaxGuests
	if exceedsShare && others > 0 && own+others > s.quota {
		return fmt.Errorf("%w: other guests are uploading large files; try again later", ErrNoSpace)
	}
	return nil
}

func diskFull(size, reserve int64) error {
	return fmt.Errorf("%w for %s: %s of the disk must stay free (--reserve)", ErrNoSpace, usertext.PreciseSize(size), usertext.PreciseSize(reserve))
}

// spareSpace returns how much of the free space on the disk of a file exceeds the reserve.
func (s *Store) spareSpace(path string) (spare, reserve int64, isKnown bool) {
	free, reserve, isKnown := s.freeSpace(filepath.Dir(path))
	if s.limits.Reserve >= 0 {
		reserve = s.limits.Reserve
	}
	return free - reserve, reserve, isKnown
}

func diskFree(dir string) (free, defaultReserve int64, isKnown bool) {
	root, err := disk.OS.OpenRoot(dir)
	if err != nil {
		return 0, 0, false
	}
	defer root.Close()
	free, isKnown = disk.FreeBytes(root)
	return free, disk.DefaultReserve(root), isKnown
}

// A reservedWriter writes a file within its reservation, and keeps a running hash of it.
type reservedWriter struct {
	*reservation
	file io.Writer
	sum  io.Writer
}

func (w reservedWriter) Write(b []byte) (int, error) {
	before := w.written.Load()
	after := before + int64(len(b))
	if after > w.size {
		return 0, fmt.Errorf("%w: it exceeds its announced size of %d bytes", ErrTooLarge, w.size)
	}
	if err := w.hold(after); err != nil {
		return 0, err
	}
	if before/recheckBytes != after/recheckBytes {
		if spare, reserve, isKnown := w.store.spareSpace(w.path); isKnown && spare < 0 {
			return 0, diskFull(w.size, reserve)
		}
	}
	n, err := w.file.Write(b)
	_, _ = w.sum.Write(b[:n]) // a hash never fails
	w.written.Add(int64(n))
	return n, err
}
