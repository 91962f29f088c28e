package talk

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// filePiece is the size of the chunks in which an attachment is sent, in bytes.
const filePiece = 64 << 10

// Errors of downloads.
var (
	// ErrUnavailable means that no online chat has the attachment.
	ErrUnavailable = errors.New("nobody who is online has the file")
	// ErrInterrupted means that a download has stopped. The next attempt resumes where it stopped.
	ErrInterrupted = errors.New("the transfer was interrupted: try again to resume it")

	errWrongContent = errors.New("the received file does not match the announced checksum")
)

// A fileRequest requests an attachment from an offset, or its preview. The digest acts as a capability: only
// those who received the message know it.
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
// file is not stored locally, Fetch downloads it from its sender or from another chat in the room,
// resuming any partial download. It calls progress, unless that is nil, with the number of bytes
// received so far. The error matches ErrTooLarge or ErrNoSpace if a limit rejects the download.
func (s *Seat) Fetch(ctx context.Context, id string, progress func(have int64)) (*os.File, error) {
	c := s.chat
	m, err := s.attachment(id)
	if err != nil {
		return nil, err
	}
	path, err := c.ensureStored(ctx, m, progress)
	if err != nil {
		return nil, err
	}
	if s.guest != "" {
		c.reportFetchedByGuest(m, s.Self())
	}
	return os.Open(path)
}

// ensureStored downloads an attachment into the store unless it is there, and returns its path.
func (c *Chat) ensureStored(ctx context.Context, m Message, progress func(int64)) (string, error) {
	store := c.files
	dir, err := store.ensureDir()
	if err != nil {
		return "", err
	}
	release, err := store.claim(ctx, m.File.SHA256)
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
	if len(c.sources(m)) == 0 {
		return "", senderOffline(m) // before reserve evicts anything
	}
	sender := c.budgetOf(m.From.Node)
	if err := store.downloads.acquire(ctx, sender); err != nil {
		return "", err
	}
	defer store.downloads.release(sender)
	defer store.pruneIfFull(m.File)
	space, err := store.reserveFor(Address{Node: m.From.Node}, path+partSuffix, m.File.Size, true)
	if err != nil {
		return "", err
	}
	defer space.release()
	if err := c.fetchFile(ctx, &download{Message: m, space: space, progress: progress}); err != nil {
		return "", err
	}
	return path, store.commit(space.path, m.File)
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
		return false, store.copyOut(contextReader{ctx, stored}, m.File.Size, path)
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
	release, err := s.claim(ctx, f.SHA256)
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
	space    *reservation
	progress func(int64) // may be nil
	forInbox bool
}

// sources returns the online chats that may have an attachment, starting with its sender.
func (c *Chat) sources(m Message) []zyre.ID {
	ids := []zyre.ID{m.From.Node}
	if m.Room != Whispers {
		for _, p := range c.node.PeersByGroup(m.Room) {
			if p.ID != m.From.Node {
				ids = append(ids, p.ID)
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
func (c *Chat) downloadFrom(ctx context.Context, from zyre.ID, d *download) error {
	var mode os.FileMode = 0o600
	if d.forInbox {
		mode = 0o666
	}
	part, err := os.OpenFile(d.space.path, os.O_RDWR|os.O_CREATE, mode)
	if err != nil {
		return err
	}
	defer part.Close()
	sum := sha256.New()
	have, err := io.Copy(sum, contextReader{ctx, part})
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
	if d.space.written.Load() != d.File.Size || hexSum(sum) != d.File.SHA256 {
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
	return c.mesh.Stream(ctx, c.serviceName+".file", encode(request), service.To(to), service.Patience(idleTimeout))
}

// isRefusal reports whether a peer has answered a call with a definite error, so that a retry is useless.
func isRefusal(err error) bool {
	var failure *service.Failure
	return errors.As(err, &failure) && !errors.Is(err, service.ErrInDoubt)
}

// IsSendingFile reports whether another chat is fetching an attachment from this one.
func (c *Chat) IsSendingFile() bool { return c.serving.Load() > 0 }

func (c *Chat) serveFile(ctx context.Context, call *service.Request) ([]byte, error) {
	var request fileRequest
	isJSON := json.Unmarshal(call.Body, &request) == nil
	switch {
	case isJSON && request.Offers != nil:
		return c.serveOffers(call.Caller, *request.Offers)
	case !isJSON || !isHex(request.SHA256, sumDigits) || request.Offset < 0:
		return nil, service.Fail(400, "malformed file request")
	case request.Preview:
		return c.servePreview(ctx, request.SHA256)
	}
	file, err := os.Open(c.files.path(request.SHA256))
	if err != nil {
		return nil, service.Fail(404, "this chat does not have the file")
	}
	defer file.Close()
	c.serving.Add(1)
	defer c.serving.Add(-1)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.ctx, cancel)() // a long transfer does not hold up Close
	piece := make([]byte, filePiece)
	for offset := request.Offset; ; offset += filePiece {
		n, err := file.ReadAt(piece, offset)
		if err == io.EOF {
			c.reportFetchedByPeer(request, call.Caller)
			return piece[:n], nil
		}
		if err == nil {
			err = call.Send(ctx, piece)
		}
		if err != nil {
			return nil, service.Fail(502, "this chat has stopped sending the file")
		}
	}
}

func (c *Chat) reportFetchedByPeer(request fileRequest, id zyre.ID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var who Who
	if p := c.peers[id]; p != nil {
		who = c.forDisplay(p.who())
	}
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if e.File.SHA256 == request.SHA256 {
				c.reportFetched(e, who, request.Inbox)
			}
		}
	}
}

func (c *Chat) reportFetchedByGuest(m Message, guest Who) {
	var id digest
	if id.UnmarshalText([]byte(m.ID)) != nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if e := c.room(m.Room).byID[id]; e != nil {
		c.reportFetched(e, guest, false)
	}
}

// reportFetched tells the host, once per person, that somebody has fetched one of the host's files. The
// caller must hold mu.
func (c *Chat) reportFetched(e *entry, by Who, toInbox bool) {
	if !c.host.wrote(e) || slices.Contains(e.fetchedBy, by.Address) || len(e.fetchedBy) >= maxFetchReports {
		return
	}
	e.fetchedBy = append(e.fetchedBy, by.Address)
	c.emitToHost(Event{Kind: Taken, Room: e.Room, Message: c.host.view(e), Who: by, ToInbox: toInbox})
}

// maxFetchReports limits the Taken events for one attachment.
const maxFetchReports = 1000
