package talk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// filePiece is the size of the chunks in which an attachment is sent, in bytes.
const filePiece = 64 << 10

// ErrNotHere means that no online chat has the attachment.
var ErrNotHere = errors.New("nobody who is here has the file")

var errWrongContent = errors.New("the received file does not match the announced checksum")

// A fileRequest requests an attachment from an offset. The digest acts as a capability: only those who
// received the message know it.
type fileRequest struct {
	SHA256 string `json:"sha256"`
	Offset int64  `json:"offset"`
}

// Attach copies content into the file store, and offers it to a room under a name.
func (s *Seat) Attach(ctx context.Context, room, name string, content io.Reader) error {
	s.chat.mu.Lock()
	err := s.chat.checkAudience(room)
	s.chat.mu.Unlock()
	if err != nil {
		return err
	}
	return s.attach(ctx, name, content, func(file File) error { return s.say(ctx, record{Room: room, File: file}) })
}

// AttachFor is like Attach, but whispers the offer to one person. They can fetch the file while this chat
// is running.
func (s *Seat) AttachFor(ctx context.Context, to Who, name string, content io.Reader) error {
	p, err := s.receiver(to)
	if err != nil {
		return err
	}
	if p.Plain {
		return fmt.Errorf("%s runs a program that does not support attachments: try zyre publish --to", p.Name)
	}
	return s.attach(ctx, name, content, func(file File) error { return s.whisper(ctx, to, record{File: file}) })
}

func (s *Seat) attach(ctx context.Context, name string, content io.Reader, send func(File) error) error {
	file, err := s.chat.files.add(ctx, content)
	if err != nil {
		return err
	}
	defer s.chat.pruneFiles()
	file.Name = validName(name)
	return send(file)
}

// pruneFiles deletes unreferenced attachments, and enforces the size limit of the store.
func (c *Chat) pruneFiles() {
	isOwn := map[string]bool{}
	c.mu.Lock()
	for _, r := range c.rooms {
		for _, e := range r.entries {
			if sum := e.File.SHA256; sum != "" {
				isOwn[sum] = isOwn[sum] || c.host.wrote(e)
			}
		}
	}
	c.mu.Unlock()
	c.files.prune(isOwn, maxStoreBytes)
}

// Fetch opens the attachment of the message with an ID. The caller must close it. If the file is not
// stored locally, Fetch downloads it from its sender or from another chat in the room, resuming any
// partial download. It calls progress, unless that is nil, with the number of bytes received so far.
func (s *Seat) Fetch(ctx context.Context, id string, progress func(have int64)) (*os.File, error) {
	c := s.chat
	m, ok := s.Message(id)
	if !ok || m.File == (File{}) {
		return nil, errors.New("there is no such attachment")
	}
	dir, err := c.files.ensureDir()
	if err != nil {
		return nil, err
	}
	release, err := c.files.claim(ctx, m.File.SHA256)
	if err != nil {
		return nil, err
	}
	defer release()
	path := filepath.Join(dir, m.File.SHA256)
	if !hasContent(path, m.File) {
		defer c.pruneFiles()
		if err := c.fetchFile(ctx, m, path, progress); err != nil {
			return nil, err
		}
	} else if s.guest != "" {
		c.reportFetched(m.File.SHA256, s.Self())
	}
	return os.Open(path)
}

// fetchFile tries each chat that may have an attachment, starting with its sender.
func (c *Chat) fetchFile(ctx context.Context, m Message, path string, progress func(int64)) error {
	sources := []zyre.ID{m.From.Node}
	if m.Room != Whispers {
		for _, p := range c.node.PeersByGroup(m.Room) {
			sources = append(sources, p.ID)
		}
	}
	failure := fmt.Errorf("%w: try again when %s is back", ErrNotHere, m.From.Name)
	for i, id := range sources {
		p, isOnline := c.node.Peer(id)
		wasTried := slices.Index(sources, id) < i
		if !isOnline || !c.isChat(p.Headers) || wasTried {
			continue
		}
		err := c.download(ctx, id, m.File, path+partSuffix, progress)
		var diskErr *os.PathError
		switch {
		case err == nil:
			return os.Rename(path+partSuffix, path)
		case errors.As(err, &diskErr):
			os.Remove(path + partSuffix)
			return err
		case ctx.Err() != nil:
			return ctx.Err()
		case errors.Is(err, errWrongContent):
			failure = err
		case !isRefusal(err):
			failure = errors.New("the transfer was interrupted: try again to resume it")
		case id == m.From.Node:
			failure = fmt.Errorf("%w: ask %s to send it again", ErrNotHere, m.From.Name)
		}
	}
	return failure
}

// download appends the missing part of a file from one peer to path, and verifies the result.
func (c *Chat) download(ctx context.Context, from zyre.ID, want File, path string, progress func(int64)) error {
	part, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer part.Close()
	have, err := part.Seek(0, io.SeekEnd)
	if err != nil {
		return err
	}
	if progress != nil && have > 0 {
		progress(min(have, want.Size))
	}
	request := encode(fileRequest{SHA256: want.SHA256, Offset: have})
	for piece, err := range c.mesh.Stream(ctx, c.serviceName+".file", request, service.To(from), service.Patience(idleTimeout)) {
		if err != nil {
			return err
		}
		if _, err := part.Write(piece); err != nil {
			return err
		}
		have += int64(len(piece))
		if have > want.Size {
			break // the peer could otherwise fill the disk; the check below fails
		}
		if progress != nil {
			progress(have)
		}
	}
	if err := part.Close(); err != nil {
		return err
	}
	if !hasContent(path, want) {
		os.Remove(path)
		return errWrongContent
	}
	return nil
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
	if json.Unmarshal(call.Body, &request) != nil || !isHex(request.SHA256, sumDigits) || request.Offset < 0 {
		return nil, service.Fail(400, "malformed file request")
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
			c.reportFetchedByPeer(request.SHA256, call.Caller)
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

func (c *Chat) reportFetchedByPeer(sum string, id zyre.ID) {
	c.mu.Lock()
	var who Who
	if p := c.peers[id]; p != nil {
		who = c.forDisplay(p.who())
	}
	c.mu.Unlock()
	c.reportFetched(sum, who)
}

// reportFetched tells the host, once per person, that somebody has fetched one of the host's files.
func (c *Chat) reportFetched(sum string, by Who) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, r := range c.rooms {
		for _, e := range r.entries {
			isHostsOffer := e.File.SHA256 == sum && c.host.wrote(e)
			if !isHostsOffer || slices.Contains(e.fetchedBy, by.Address) || len(e.fetchedBy) >= maxFetchReports {
				continue
			}
			e.fetchedBy = append(e.fetchedBy, by.Address)
			c.emitToHost(Event{Kind: Taken, Room: e.Room, Message: c.host.view(e), Who: by})
		}
	}
}

// maxFetchReports limits the Taken events for one attachment.
const maxFetchReports = 1000
