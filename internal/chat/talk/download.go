package talk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/model"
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
)

// A fileRequest requests an attachment from an offset, or its preview. A request from the end of the file
// acknowledges that the caller has it.
type fileRequest struct {
	SHA256 string `json:"sha256"`
	Offset int64  `json:"offset"`

	Inbox   bool           `json:"inbox,omitempty"` // an inbox requests the file, not a person
	Asked   bool           `json:"asked,omitempty"` // the caller's host has asked for the file
	Preview bool           `json:"preview,omitempty"`
	Offers  *offersRequest `json:"offers,omitempty"` // if set, the other fields are not used
	// Alias and Proof replace SHA256 for an earlier attachment, and only Offset is used with them. They are the
	// Message.token of aliasPurpose and of the caller's key, so a peer who is asked cannot reuse the request.
	Alias string `json:"alias,omitempty"`
	Proof string `json:"proof,omitempty"`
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
	d := newDownload(m)
	d.Progress = progress
	d.isAsked = s.guest == ""
	path, err := c.ensureStored(ctx, d)
	if err != nil {
		return nil, err
	}
	s.markOpened(m.File)
	if s.guest != "" {
		c.reportFetchedByGuest(m, s.Self())
	} else {
		c.keepOpened(id)
	}
	return os.Open(path)
}

// A download is the transfer of the attachment of a message.
type download struct {
	attachments.Download
	message  Message
	forInbox bool
	isAsked  bool // see fileRequest.Asked
	isProof  bool // see Chat.prove
	isWhole  bool // the latest source was asked for the whole file; the beginning of a resumed one may be from anybody
}

func newDownload(m Message) *download {
	return &download{File: m.File, Sender: m.From.Node, IsWhispered: m.Room == Whispers, message: m}
}

// ensureStored downloads an attachment into the store unless it is there, and returns its path.
func (c *Chat) ensureStored(ctx context.Context, d *download) (string, error) {
	m := d.message
	store := cmp.Or(m.files, c.files)
	defer store.Use(m.File.SHA256)()
	unclaim, err := store.Claim(ctx, &d.Download)
	if err != nil {
		return "", err
	}
	defer unclaim()
	path := store.Path(m.File.SHA256)
	if store.Has(ctx, m.File) {
		return path, nil
	}
	if err := cmp.Or(store.Limits().CheckFile(m.File.Size), ctx.Err()); err != nil {
		return "", err
	}
	saved := openSaved(ctx, c.savedCopies(m), m.File.SHA256, nil)
	if saved != nil {
		defer saved.Close()
	} else if len(c.sources(m)) == 0 {
		return "", senderOffline(m) // before Reserve evicts anything
	}
	release, err := store.Reserve(ctx, &d.Download, c.budgetOf(m.From.Node))
	if err != nil {
		return "", err
	}
	defer release()
	if saved != nil {
		err = d.CopyFrom(ctx, saved)
	} else {
		err = c.fetchFile(ctx, d)
	}
	if err != nil {
		return "", err
	}
	if saved != nil {
		c.prove(m, false) // the inbox may have downloaded the file before the message arrived
	}
	defer c.keptFilesDue.raise() // other messages may name the file
	return path, store.Commit(&d.Download)
}

// budgetOf returns whom the downloads from a node are charged to.
func (c *Chat) budgetOf(sender zyre.ID) attachments.Budget {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch p := c.peers[sender]; {
	case p == nil:
		return attachments.Budget{}
	case p.Key == curve.Key{}:
		return attachments.Budget{Node: sender}
	default:
		return attachments.Budget{Key: p.Key}
	}
}

// Export writes a verified copy of an attachment to path, outside the store. It copies the stored file if
// there is one. Otherwise it downloads the file for an inbox, without storing a second copy, and resumes
// from what path already contains. Unless isProven, an inbox must call VerifyOffer before it serves the copy.
func (c *Chat) Export(ctx context.Context, m Message, path string) (isProven bool, err error) {
	if isStored, err := cmp.Or(m.files, c.files).CopyOut(ctx, m.File, path); isStored || err != nil {
		return false, err
	}
	d := newDownload(m)
	d.forInbox = true
	release, err := c.files.ReserveOutside(&d.Download, path)
	if err != nil {
		return false, err
	}
	defer release()
	err = c.fetchFile(ctx, d)
	return d.isProof, err
}

// sources returns the online chats that may have an attachment, starting with its sender. A room's leaves
// come last.
func (c *Chat) sources(m Message) []zyre.ID {
	ids := []zyre.ID{m.From.Node}
	if m.Earlier != "" { // the sender's ID has changed with the mesh, so its name decides who is asked first
		peers := slices.DeleteFunc(c.node.Peers(), func(p zyre.Peer) bool { return !hasFlag(p.Headers, flagEarlier) })
		slices.SortStableFunc(peers, func(a, b zyre.Peer) int { return order.FalseFirst(a.Name != m.From.Name, b.Name != m.From.Name) })
		ids = nil
		for _, p := range peers {
			ids = append(ids, p.ID)
		}
	} else if m.Room != Whispers {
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
	if m.Party != nil && m.Earlier == "" {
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
	if m.Earlier != "" {
		return fmt.Errorf("%w: try again when %s is online with the same encryption and an up-to-date chat", ErrUnavailable, m.From.Name)
	}
	return fmt.Errorf("%w: try again when %s is back online", ErrUnavailable, m.From.Name)
}

// fetchFile tries each source of an attachment.
func (c *Chat) fetchFile(ctx context.Context, d *download) error {
	failure := senderOffline(d.message)
	for _, id := range c.sources(d.message) {
		err := c.downloadFrom(ctx, id, d)
		switch {
		case err == nil:
			d.isProof = c.prove(d.message, id == d.Sender && d.isWhole)
			return nil
		case errors.As(err, new(*os.PathError)), errors.Is(err, ErrNoSpace):
			_ = d.Discard() // frees the disk; err is what the user needs to know
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, attachments.ErrWrongContent), errors.Is(err, ErrTooLarge):
			if err := d.Discard(); err != nil {
				return err
			}
			failure = attachments.ErrWrongContent
		case !isRefusal(err):
			failure = ErrInterrupted
		case id == d.Sender:
			failure = fmt.Errorf("%w: ask %s to send it again", ErrUnavailable, d.message.From.Name)
		}
	}
	return failure
}

// downloadFrom appends the missing part of a file from one peer, and verifies the result.
func (c *Chat) downloadFrom(ctx context.Context, from zyre.ID, d *download) error {
	return d.Resume(ctx, func(offset int64) iter.Seq2[[]byte, error] {
		d.isWhole = offset == 0
		if m := d.message; m.Earlier != "" {
			self, _ := c.node.Identity(c.node.ID()) // only an encrypted mesh has earlier histories
			return c.requestFile(ctx, from, fileRequest{Alias: m.token(aliasPurpose), Proof: m.token(self.Key.String()), Offset: offset})
		}
		return c.requestFile(ctx, from, fileRequest{SHA256: d.File.SHA256, Offset: offset, Inbox: d.forInbox, Asked: d.isAsked})
	})
}

// requestFile sends a request to another chat, and yields the pieces of its response.
func (c *Chat) requestFile(ctx context.Context, to zyre.ID, request fileRequest) iter.Seq2[[]byte, error] {
	return c.mesh.Stream(ctx, c.serviceName+".file", model.Encode(request), service.To(to), service.Patience(idleTimeout))
}

// isRefusal reports whether a peer has answered a call with a definite error, so that a retry is useless.
func isRefusal(err error) bool {
	return errors.As(err, new(*service.Failure)) && !errors.Is(err, service.ErrInDoubt)
}
