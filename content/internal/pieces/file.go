package pieces

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zyremesh/go-zyre/content/internal/swarm"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/link"
)

// fileID identifies a requested file.
type fileID struct {
	name   string
	sha256 filemq.SHA256
}

// file is a file that a Host serves in pieces, with the connections that request them. It is read
// from the partial file during the download, and from its final location afterwards.
type file struct {
	h    *Host
	id   fileID
	idle atomic.Int64 // when the last connection ended, in nanoseconds since 1970; 0 while there are connections

	mu          sync.Mutex
	nameChanged *sync.Cond // uses mu; signals a change of renaming or removed
	layout      swarm.Layout
	share       *swarm.Share         // guarded by mu; nil until the file is first opened
	uploaders   map[uint64]*uploader // guarded by mu; the connections that ask for pieces
	content     io.ReaderAt          // guarded by mu; nil if the file is not open
	closer      io.Closer            // guarded by mu; nil if the owner of content closes it
	publishes   bool                 // guarded by mu
	arriving    bool                 // guarded by mu
	renaming    bool                 // guarded by mu; the file is being renamed, so the partial file may be unreadable
	removed     bool                 // guarded by mu
	sums        []byte               // guarded by mu; digests of all pieces, one after the other; nil if not known
	sumsMu      sync.Mutex           // locked while sums is computed
	chunks      []byte               // guarded by mu; the list of chunks; nil if not known
	chunksMu    sync.Mutex           // locked while chunks is computed
}

// join adds a connection, and introduces it and the most recent other receivers to each other. It
// returns an error if the file is unavailable.
func (f *file) join(g *uploader) error {
	var notified []*link.Conn
	defer func() {
		for _, conn := range notified {
			conn.Flush()
		}
	}()
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.removed {
		return fs.ErrNotExist
	}
	if f.content == nil {
		if err := f.open(); err != nil {
			return err
		}
	}
	f.idle.Store(0)
	f.uploaders[g.number] = g
	others := f.share.Join(g.holder)
	if len(others) == 0 {
		return nil
	}
	g.send(&swarm.Msg{Kind: swarm.Peers, Holders: others})
	for _, l := range f.uploaders {
		if l != g && g.holder.Addr.Port() != 0 && slices.Contains(others, l.holder) {
			l.send(&swarm.Msg{Kind: swarm.Peers, Holders: []swarm.Holder{g.holder}})
			notified = append(notified, l.conn)
		}
	}
	return nil
}

// forget drops the entry of a file that does not exist.
func (f *file) forget() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.share == nil {
		f.removed = true
		f.h.drop(f)
	}
}

// open opens the whole file. The caller must hold mu.
func (f *file) open() error {
	c, publishes, err := f.h.cfg.Open(f.id.name, f.id.sha256)
	if err != nil {
		return err
	}
	size := c.Entry().Size
	if size < 1 || size > swarm.MaxSize {
		return errors.Join(errSize, c.Close())
	}
	if layout := swarm.LayoutOf(size); layout != f.layout { // During a download, connections already read it without mu.
		f.layout = layout
	}
	f.content = c
	f.closer = c
	f.publishes = publishes
	if f.share == nil {
		f.share = swarm.NewShare(f.layout.Count(), publishes)
		f.share.All()
	}
	return nil
}

var errSize = errors.New("pieces: unsupported file size")

// leave removes a connection that has ended.
func (f *file) leave(g *uploader) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.uploaders, g.number)
	if f.share != nil {
		f.share.Gone(g.number)
	}
	f.closeIfIdle()
}

// closeIfIdle closes the file if no connection asks for it. The caller must hold mu.
func (f *file) closeIfIdle() {
	if len(f.uploaders) > 0 || f.arriving {
		return
	}
	f.idle.Store(time.Now().UnixNano())
	if f.closer != nil {
		_ = f.closer.Close() // opened read-only
	}
	f.content = nil
	f.closer = nil
}

// read reads a part of an existing piece.
func (f *file) read(b []byte, off int64) error {
	for {
		f.mu.Lock()
		from := f.content
		f.mu.Unlock()
		if from == nil {
			return fs.ErrClosed
		}
		n, err := from.ReadAt(b, off)
		if n == len(b) {
			return nil
		}
		f.mu.Lock()
		for from == f.content && f.renaming {
			f.nameChanged.Wait()
		}
		same := from == f.content
		f.mu.Unlock()
		if same {
			return errors.Join(err, io.ErrUnexpectedEOF)
		}
	}
}

// digests returns the digests of all pieces. The first call reads the whole file.
func (f *file) digests(ctx context.Context) ([]byte, error) {
	f.sumsMu.Lock()
	defer f.sumsMu.Unlock()
	f.mu.Lock()
	sums, layout, arriving := f.sums, f.layout, f.arriving
	f.mu.Unlock()
	if sums != nil {
		return sums, nil
	}
	if arriving {
		return nil, fs.ErrNotExist
	}
	sums, err := sumAll(ctx, f.read, layout)
	if err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sums = sums
	return sums, nil
}

// serveWhileIncoming makes f serve pieces from part during the download. started is false if the file
// is already being served. ok is false if f was removed, in which case the caller must get a new
// one.
func (f *file) serveWhileIncoming(part io.ReaderAt, layout swarm.Layout, present []bool, sums []byte) (started, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.content != nil || f.arriving || f.removed {
		return false, !f.removed
	}
	f.layout = layout
	f.content = part
	f.arriving = true
	f.sums = sums
	f.share = swarm.NewShare(layout.Count(), false)
	for i, is := range present {
		if is {
			f.share.Got(i)
		}
	}
	f.idle.Store(0)
	return true, true
}

// setDigests sets the piece digests of a file that is being downloaded.
func (f *file) setDigests(sums []byte) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sums = sums
}

// setPublisherGone records whether all publishers of an incoming file have gone. If so,
// it answers connections that wait for a missing piece. It returns those connections,
// which the caller has to flush.
func (f *file) setPublisherGone(is bool) (notified []*link.Conn) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, l := range f.share.Alone(is) {
		if g := f.uploaders[l.Link]; g != nil {
			delete(g.waiting, l.Piece)
			g.send(&swarm.Msg{Kind: swarm.No, Piece: uint32(l.Piece)})
			notified = append(notified, g.conn)
		}
	}
	return notified
}

// requesters returns the peers that have asked for the file.
func (f *file) requesters() []swarm.Holder {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.share.Holders())
}

// pieceArrived records a new piece, and sends it to the connections that wait for it.
func (f *file) pieceArrived(piece int) {
	f.mu.Lock()
	var to []*uploader
	var ranges [][]deltaRange
	for _, number := range f.share.Got(piece) {
		if g := f.uploaders[number]; g != nil {
			to = append(to, g)
			ranges = append(ranges, g.waiting[piece])
			delete(g.waiting, piece)
		}
	}
	f.mu.Unlock()
	for i, g := range to {
		g.add(pieceRange{piece: piece, only: ranges[i]})
	}
}

// commitName calls commit, which gives the file its final name. Later reads use the renamed file.
func (f *file) commitName(commit func() error) error {
	f.mu.Lock()
	f.renaming = true
	f.mu.Unlock()
	err := commit()
	f.mu.Lock()
	f.content = nil
	f.arriving = false
	if err == nil && len(f.uploaders) > 0 && f.open() != nil {
		f.dropRequests()
	}
	if err != nil {
		f.dropRequests()
	}
	f.renaming = false
	f.nameChanged.Broadcast()
	f.closeIfIdle()
	f.mu.Unlock()
	return err
}

// stop drops an incomplete file and closes the connections that download it.
func (f *file) stop() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.content = nil
	f.arriving = false
	f.dropRequests()
}

// dropRequests closes the connections that ask for the file, and forgets it. The caller
// must hold mu.
func (f *file) dropRequests() {
	f.removed = true
	for _, g := range f.uploaders {
		g.conn.Close()
	}
	f.h.drop(f)
}
