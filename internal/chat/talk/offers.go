package talk

import (
	"context"
	"encoding/json"
	"errors"
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// An inbox receives the files that the people at a running chat have sent to a room since that chat started.
// It asks that chat for them directly, so the sender is authenticated, and history plays no part.

const (
	// maxOffers limits the offers that a chat remembers. It forgets the oldest.
	maxOffers = 10_000
	// offersPerPage limits the offers in one response.
	offersPerPage = 50
)

// An offer is an attachment that this chat has sent to a room in this run.
type offer struct {
	Number int64  `json:"number"` // from 1, in the order of sending
	Record record `json:"record"`

	copies copyState
}

// An offersRequest requests the offers for a room that follow a number.
type offersRequest struct {
	Room  string `json:"room"`
	After int64  `json:"after"`
}

// addOffer remembers an attachment for inboxes. The caller must hold mu.
func (c *Chat) addOffer(r record) {
	c.lastOffer++
	c.offers = append(c.offers[max(0, len(c.offers)+1-maxOffers):], offer{Number: c.lastOffer, Record: r})
}

func (c *Chat) serveOffers(caller zyre.ID, request offersRequest) ([]byte, error) {
	isCaller := func(p zyre.Peer) bool { return p.ID == caller && c.isChat(p.Headers) }
	if !slices.ContainsFunc(c.node.PeersByGroup(request.Room), isCaller) {
		return nil, service.Fail(403, "the caller is not in the room")
	}
	var page []offer
	c.mu.Lock()
	for _, o := range c.offers {
		if o.Number > request.After && o.Record.Room == request.Room && len(page) < offersPerPage {
			page = append(page, o)
		}
	}
	c.mu.Unlock()
	return model.Encode(page), nil
}

// SupportsOffers reports whether a peer serves previews and Offers, as every online chat of this cluster does. Other
// peers send files to inboxes only with package content.
func (c *Chat) SupportsOffers(id zyre.ID) bool {
	p, isOnline := c.node.Peer(id)
	return isOnline && c.isChat(p.Headers)
}

// Offers returns the next attachments that a peer or its guests have sent to a room in its current run. Pass 0
// as cursor, and then the returned value until no messages are returned.
func (c *Chat) Offers(ctx context.Context, from zyre.ID, room string, cursor int64) (_ []Message, next int64, _ error) {
	errMalformed := errors.New("malformed list of offered files")
	var body []byte
	for piece, err := range c.requestFile(ctx, from, fileRequest{Offers: &offersRequest{Room: room, After: cursor}}) {
		if err != nil {
			return nil, cursor, err
		}
		if len(body)+len(piece) > 4*maxPacket {
			return nil, cursor, errMalformed
		}
		body = append(body, piece...)
	}
	var page []offer
	if json.Unmarshal(body, &page) != nil || len(page) > offersPerPage {
		return nil, cursor, errMalformed
	}
	identity, _ := c.node.Identity(from)
	c.mu.Lock()
	defer c.mu.Unlock()
	var messages []Message
	next = cursor
	for _, o := range page {
		r := o.Record
		isAttachment := r.Check() == nil && r.File != File{}
		if !isAttachment || !r.IsWrittenBy(from) || r.Room != room || o.Number <= next {
			return nil, cursor, errMalformed
		}
		next = o.Number
		e := c.history.NewEntry(r, 0)
		e.SetAuthor(Who{Member: identity.Name, KeyTag: c.people.KeyTag(from, identity.Key)})
		messages = append(messages, c.host.view(e))
	}
	return messages, next, nil
}

// Acknowledge notifies the sender of an attachment that this chat already has the file, and does
// not need to download it.
func (c *Chat) Acknowledge(ctx context.Context, m Message) error {
	if _, isOnline := c.node.Peer(m.From.Node); !isOnline {
		return senderOffline(m)
	}
	for _, err := range c.requestFile(ctx, m.From.Node, fileRequest{SHA256: m.File.SHA256, Offset: m.File.Size}) {
		return err
	}
	return nil
}

// Pin keeps a stored attachment from being evicted until the chat closes, and returns its path. The file gets
// the modification time of f. The caller must not modify it.
func (c *Chat) Pin(f File) (string, error) { return c.files.Pin(f) }
