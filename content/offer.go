package content

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/zyre"
)

// OfferService is the name of the service by which programs take offers: see Offer.
const OfferService = "files"

// offer is a file that one peer is to receive.
type offer struct {
	File   string `json:"file"`
	Size   int64  `json:"size"`
	SHA256 string `json:"sha256"`
	Port   uint16 `json:"port"` // of the FILEMQ server, at the node's address
}

// Offer returns a text that names a file published to everybody, as it is now. Send it to
// the service OfferService of one peer, in a call or in a letter: the answer comes when that
// peer has the file. With Options.Unlisted, no other peer hears of the file. The text is of
// no use after Close.
func (c *Content) Offer(ctx context.Context, name string) ([]byte, error) {
	if err := c.checkOwn(name); err != nil {
		return nil, err
	}
	out, err := c.openOutbox()
	if err != nil {
		return nil, err
	}
	if err := out.Settle(ctx); err != nil {
		return nil, err
	}
	f, err := out.Open(ctx, name)
	if err != nil {
		return nil, err
	}
	is := f.Entry()
	if err := f.Close(); err != nil {
		return nil, err
	}
	if err := c.serve(); err != nil {
		return nil, err
	}
	c.mu.Lock()
	port := c.server.Addr().Port()
	c.mu.Unlock()
	return json.Marshal(offer{name, is.Size, is.SHA256.String(), port})
}

// ErrNotTaken is returned by Take for a file that this node will not receive.
var ErrNotTaken = errors.New("content: the file is not taken")

// Take receives a file that a peer has offered, and returns when it is in the inbox. The
// error matches ErrNotTaken if there is no point in another attempt, and also
// roster.ErrDenied if the peer may not publish the name.
func (c *Content) Take(ctx context.Context, from zyre.ID, text []byte) error {
	if c.ctx.Err() != nil {
		return ErrClosed
	}
	var o offer
	want := filemq.Entry{}
	err := json.Unmarshal(text, &o)
	digest, hexErr := hex.DecodeString(o.SHA256)
	if err != nil || hexErr != nil || len(digest) != len(want.SHA256) || o.Size < 0 || o.Port == 0 {
		return fmt.Errorf("%w: want the text of Offer", ErrNotTaken)
	}
	want.Path, want.Size, want.SHA256 = path.Base(o.File), o.Size, filemq.SHA256(digest)
	p, there := c.node.Peer(from)
	switch {
	case c.in == nil:
		return fmt.Errorf("%w: there is no inbox", ErrNotTaken)
	case engine.CheckName(o.File) != nil || isGroupName(o.File):
		return fmt.Errorf("%w: %w: %q", ErrNotTaken, engine.ErrName, o.File)
	case !there:
		return zyre.ErrUnknownPeer
	case !c.accepts(&p):
		return fmt.Errorf("%w: not from this peer", ErrNotTaken)
	}
	c.mu.Lock()
	if c.closed {
		c.mu.Unlock()
		return ErrClosed
	}
	c.working.Add(1)
	c.mu.Unlock()
	defer c.working.Done()

	in := c.inboxOf(c.rightsOf(&p))
	in.folder = strings.TrimSuffix(o.File, want.Path) // a subscription to one file drops the folder
	in.offered = o.File
	if c.incoming.isContested(o.File, want.SHA256) {
		in.clear(ctx, o.File)
	}
	if !c.incoming.isContested(o.File, want.SHA256) && in.has(ctx, o.File, &want) {
		return nil
	}
	part, err := in.create(ctx, want, in.Store.Resume)
	switch {
	case err == nil: // there is room for the file, and the name is free
		err = part.Close()
	case errors.Is(err, filemq.ErrBusy): // it arrives already
		err = nil
	case c.ctx.Err() != nil: // nobody has decided about it
		err = ErrClosed
	case ctx.Err() != nil:
		err = ctx.Err()
	default:
		if !errors.Is(err, filemq.ErrDeclined) || errors.Is(err, access.ErrDenied) {
			in.notify(filemq.Event{Kind: filemq.Refused, Path: "/" + o.File, Entry: want, Reason: err.Error()})
		}
		err = fmt.Errorf("%w: %w", ErrNotTaken, err)
	}
	if err != nil {
		return err
	}
	err = c.fetchOffer(ctx, &p, in, &want, o.Port)
	if err == nil {
		return nil
	}
	if refusal := in.rights.check(o.File); refusal != nil { // the rules have changed meanwhile
		return fmt.Errorf("%w: %w", ErrNotTaken, refusal)
	}
	return err
}

// fetchOffer subscribes to one file, and returns when it has arrived or the peer has left.
func (c *Content) fetchOffer(ctx context.Context, p *zyre.Peer, in *inbox, want *filemq.Entry, port uint16) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(c.ctx, func() { cancel(ErrClosed) })()
	tell := c.notifier(p)
	notify := func(ev filemq.Event) {
		tell(ev)
		name := in.folder + want.Path
		switch {
		case ev.Kind == filemq.Delivered, ev.Kind == filemq.Subscribed && in.has(ctx, name, want): // it came by another way
			cancel(errArrived)
		case ev.Kind == filemq.Refused, isChangedFailure(ev), isFullFailure(ev):
			cancel(fmt.Errorf("%w: %s", ErrNotTaken, ev.Reason))
		case ev.Kind == filemq.Failed, ev.Kind == filemq.Subscribed: // the name may be in use by now
			if err := errors.Join(in.Moved(), in.rights.check(name), in.precheck(ctx, name, want.SHA256)); err != nil {
				cancel(fmt.Errorf("%w: %w", ErrNotTaken, err))
			}
		}
	}
	client, err := c.connect(p, endpointOf(p, fmt.Sprintf("tcp://*:%d", port)), notify)
	if err != nil {
		return err
	}
	if err = client.Subscribe("/"+in.folder+want.Path, in); err == nil {
		_ = c.node.WaitFor(ctx, func() bool { _, there := c.node.Peer(p.ID); return !there })
		if err = context.Cause(ctx); err == nil {
			err = zyre.ErrUnknownPeer
		}
	}
	if errors.Is(err, errArrived) {
		err = nil
	}
	return errors.Join(err, client.Close(context.Background()))
}

// isChangedFailure reports whether a commit has found a change that precheck has missed. That
// happens on Windows, if an edit keeps the size and the time of a file.
func isChangedFailure(ev filemq.Event) bool {
	return ev.Kind == filemq.Failed && strings.Contains(ev.Reason, fileguard.ErrChanged.Error())
}

// isFullFailure reports whether the room that Take has found was used up by other files.
func isFullFailure(ev filemq.Event) bool {
	return ev.Kind == filemq.Failed && strings.Contains(ev.Reason, filemq.ErrFull.Error())
}

var errArrived = errors.New("content: the file has arrived")
