package talk

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/talk/model"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// filePiece is the size of the chunks in which an attachment is sent, in bytes.
const filePiece = 64 << 10

// progressInterval is how often a download that waits for another one reports its progress.
const progressInterval = 200 * time.Millisecond

// Errors of downloads.
var (
	// ErrUnavailable means that no online chat has the attachment.
	ErrUnavailable = errors.New("nobody who is online has the file")
	// ErrInterrupted means that a download has stopped. The next attempt resumes where it stopped.
	ErrInterrupted = errors.New("the transfer was interrupted: try again to resume it")

	errWrongContent = errors.New("the received file does not match the announced checksum")
)

// A fileRequest requests an attachment from an offset, or its preview. A request from the end of the file
// acknowledges that the caller has it.
//
// Previews and offers share the endpoint for files, because released nodes exempt only a fixed list of the
// chat's endpoints from the roster's rules. Only chats with flagFiles are sent the optional fields.
type fileRequest struct {
	SHA256 string `json:"sha256"`
	Offset int64  `json:"offset"`

	Inbox   bool           `json:"inbox,omitempty"` // an inbox requests the file, not a person
	Preview bool           `json:"preview,omitempty"`
	Offers  *offersRequest `json:"offers,omitempty"` // if set, the other fields are not used
}

// attachment returns the message with the given ID, if the seat may see it and it has a file.
func (s *Seat) attachment(id string) (Message, error) {
	m, ok := s.Message(id)
	if !ok || m.File == (File{}) {
		return Message{}, errors.New("there is no such attachment")
	}
	return m, nil
}

// Fetch opens the attachment of the message with the given ID. The caller must close it. If the
// file is not stored locally, Fetch downloads it from its sender or from another recipient,
// resuming any partial download. It calls progress, unless that is nil, with the number of bytes
// received so far. The error matches ErrTooLarge or ErrNoSpace if a limit rejects the download.
func (s *Seat) Fetch(ctx context.Context, id string, progress func(have int64)) (*os.File, error) {
	c := s.chat
	m, err := s.attachment(id)
	if err != nil {
		return nil, err
	}
	path, err := c.ensureStored(ctx, &download{Message: m, progress: progress})
	if err != nil {
		return nil, err
	}
	s.markOpened(m.File)
	if s.guest != "" {
		c.reportFetchedByGuest(m, s.Self())
	}
	return os.Open(path)
}

// ensureStored downloads an attachment into the store unless it is there, and returns its path.
func (c *Chat) ensureStored(ctx context.Context, d *download) (string, error) {
	store := c.files
	m := d.Message
	defer c.useFile(m.File.SHA256)()
	dir, err := store.ensureDir()
	if err != nil {
		return "", err
	}
	release, err := store.claimPart(ctx, d)
	if err != nil {
		return "", err
	}
	defer release()
	path := filepath.Join(dir, m.File.SHA256)
	if store.has(ctx, m.File) {
		return path, nil
	}
	if err := cmp.Or(store.limits.checkFile(m.File.Size), ctx.Err()); err != nil {
		return "", err
	}
	saved := openSaved(ctx, c.savedFiles(m.File.SHA256, func(room string) bool { return room == m.Room }), m.File.SHA256, nil)
	if saved != nil {
		defer saved.Close()
	} else if len(c.sources(m)) == 0 {
		return "", senderOffline(m) // before admit evicts anything
	}
	if !d.isPrefetch { // those run one at a time for each sender, and must not delay the user's
		sender := c.budgetOf(m.From.Node)
		if err := store.downloads.acquire(ctx, sender); err != nil {
			return "", err
		}
		defer store.downloads.release(sender)
		defer store.pruneIfFull(m.File)
	}
	d.space, err = store.admit(&reservation{
		path: store.path(partName(m)), size: m.File.Size, counted: true, sender: Address{Node: m.From.Node}, isPrefetch: d.isPrefetch,
	})
	if err != nil {
		return "", err
	}
	defer d.space.release()
	if saved != nil {
		err = d.copyFrom(ctx, saved)
	} else {
		err = c.fetchFile(ctx, d)
	}
	if err != nil {
		return "", err
	}
	return path, store.commit(d.space.path, m.File)
}

// partName returns the name of an incomplete download in the store. That of a whisper includes the sender,
// who could otherwise stall another person's file just by offering its digest.
func partName(m Message) string {
	if m.Room == Whispers {
		return m.File.SHA256 + "." + m.From.Node.String() + partSuffix
	}
	return m.File.SHA256 + partSuffix
}

// claimPart is like claim for a download. While it waits, it reports the progress of the other download.
func (s *fileStore) claimPart(ctx context.Context, d *download) (release func(), err error) {
	name := partName(d.Message)
	for {
		brief, cancel := context.WithTimeout(ctx, progressInterval)
		release, err = s.claims.Lock(brief, strings.TrimSuffix(name, partSuffix))
		cancel()
		if err == nil || ctx.Err() != nil {
			return release, err
		}
		if info, err := os.Stat(s.path(name)); err == nil && d.progress != nil {
			d.progress(info.Size())
		}
	}
}

// copyFrom completes a download from a local file.
func (d *download) copyFrom(ctx context.Context, saved *os.File) error {
	part, err := disk.OpenFile(disk.OS, d.space.path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	d.space.written.Store(0)
	sum := sha256.New()
	_, err = io.Copy(reservedWriter{d.space, part, sum}, disk.Cancelable(ctx, io.NewSectionReader(saved, 0, d.File.Size)))
	if err == nil && model.HexSum(sum) != d.File.SHA256 {
		err = errWrongContent
	}
	return cmp.Or(err, part.Sync(), part.Close())
}

// Export writes a verified copy of an attachment to path, outside the store. It copies the stored file if
// there is one. Otherwise it downloads the file for an inbox, without storing a second copy, and resumes
// from what path already contains.
func (c *Chat) Export(ctx context.Context, m Message, path string) (downloaded bool, err error) {
	store := c.files
	stored, err := store.open(ctx, m.File)
	if err != nil {
		return false, err
	}
	if stored != nil {
		defer stored.Close()
		return false, store.copyOut(disk.Cancelable(ctx, stored), m.File.Size, path)
	}
	if err := store.limits.checkFile(m.File.Size); err != nil {
		return false, err
	}
	space, err := store.reserveFor(Address{Node: m.From.Node}, path, m.File.Size, false)
	if err != nil {
		return false, err
	}
	defer space.release()
	return true, c.fetchFile(ctx, &download{Message: m, space: space, forInbox: true})
}

// copyOut replaces path with a copy of content, and removes it again if that fails.
func (s *fileStore) copyOut(content io.Reader, size int64, path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	space, err := s.reserve(path, size, false)
	if err != nil {
		return err
	}
	defer space.release()
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return err
	}
	_, err = io.Copy(reservedWriter{space, file, io.Discard}, content)
	if err := cmp.Or(err, file.Sync(), file.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

// open opens a stored attachment. It returns nil if the store does not have it.
func (s *fileStore) open(ctx context.Context, f File) (*os.File, error) {
	release, err := s.claims.Lock(ctx, f.SHA256)
	if err != nil {
		return nil, err
	}
	defer release()
	if !s.has(ctx, f) {
		return nil, ctx.Err()
	}
	return os.Open(s.path(f.SHA256))
}

// A download is the transfer of an attachment to the file of a reservation.
type download struct {
	Message
	space      *reservation
	progress   func(int64) // may be nil
	forInbox   bool
	isPrefetch bool
}

// sources returns the online chats that may have an attachment, starting with its sender. A room's leaves
// come last.
func (c *Chat) sources(m Message) []zyre.ID {
	ids := []zyre.ID{m.From.Node}
	if m.Room != Whispers {
		var leaves []zyre.ID
		for _, p := range c.node.PeersByGroup(m.Room) {
			switch {
			case p.ID == m.From.Node:
			case p.Leaf:
				leaves = append(leaves, p.ID)
			default:
				ids = append(ids, p.ID)
			}
		}
		ids = append(ids, leaves...)
	}
	if m.Party != nil {
		for _, other := range m.Party.Others {
			if !slices.Contains(ids, other.Node) {
				ids = append(ids, other.Node)
			}
		}
	}
	return slices.DeleteFunc(ids, func(id zyre.ID) bool {
		p, isOnline := c.node.Peer(id)
		return !isOnline || !c.isChat(p.Headers)
	})
}

func senderOffline(m Message) error {
	return fmt.Errorf("%w: try again when %s is back online", ErrUnavailable, m.From.Name)
}

// fetchFile tries each source of an attachment.
func (c *Chat) fetchFile(ctx context.Context, d *download) error {
	failure := senderOffline(d.Message)
	for _, id := range c.sources(d.Message) {
		err := c.downloadFrom(ctx, id, d)
		var diskErr *os.PathError
		switch {
		case err == nil:
			return nil
		case errors.As(err, &diskErr), errors.Is(err, ErrNoSpace):
			_ = os.Remove(d.space.path) // frees the disk; err is what the user needs to know
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, errWrongContent), errors.Is(err, ErrTooLarge):
			if err := os.Remove(d.space.path); err != nil {
				return err
			}
			failure = errWrongContent
		case !isRefusal(err):
			failure = ErrInterrupted
		case id == d.From.Node:
			failure = fmt.Errorf("%w: ask %s to send it again", ErrUnavailable, d.From.Name)
		}
	}
	return failure
}

// downloadFrom appends the missing part of a file from one peer, and verifies the result.
func (c *Chat) downloadFrom(ctx context.Context, from zyre.ID, d *download) (err error) {
	var part *os.File
	if d.forInbox {
		part, err = os.OpenFile(d.space.path, os.O_RDWR|os.O_CREATE, 0o666)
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
		return errWrongContent
	}
	d.space.written.Store(have)
	d.report()
	w := reservedWriter{d.space, part, sum}
	request := fileRequest{SHA256: d.File.SHA256, Offset: have, Inbox: d.forInbox && c.SupportsOffers(from)}
	for piece, err := range c.requestFile(ctx, from, request) {
		if err != nil {
			return err
		}
		if _, err := w.Write(piece); err != nil {
			return err
		}
		d.report()
	}
	if d.space.written.Load() != d.File.Size || model.HexSum(sum) != d.File.SHA256 {
		return errWrongContent
	}
	return cmp.Or(part.Sync(), part.Close())
}

func (d *download) report() {
	if have := d.space.written.Load(); d.progress != nil && have > 0 {
		d.progress(have)
	}
}

// requestFile sends a request to another chat, and yields the pieces of its response.
func (c *Chat) requestFile(ctx context.Context, to zyre.ID, request fileRequest) iter.Seq2[[]byte, error] {
	return c.mesh.Stream(ctx, c.serviceName+".file", model.Encode(request), service.To(to), service.Patience(idleTimeout))
}

// isRefusal reports whether a peer has answered a call with a definite error, so that a retry is useless.
func isRefusal(err error) bool {
	var failure *service.Failure
	return errors.As(err, &failure) && !errors.Is(err, service.ErrInDoubt)
}
