package content

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/goroutine"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

// OfferService is the name of the service that a program provides to accept files that are sent
// only to it. See [Content.Offer].
const OfferService = "files"

// maxOffer limits the text of an offer, in bytes. A roster's rules treat a longer one as an ordinary call.
const maxOffer = 64 << 10

// offer is the JSON message that offers a file to one peer.
type offer struct {
	File   string `json:"file"`
	SHA256 string `json:"sha256"`
	Port   uint16 `json:"port"` // FILEMQ server port, at the node's address
	attributes
	Dirs []offeredDir `json:"dirs,omitempty"`
}

// offeredDir is an empty directory that is offered with a file.
type offeredDir struct {
	Name string `json:"name"`
	offeredModes
}

// Offer returns a message that describes the current version of a file published with Publish. To
// deliver the file to a single peer, send the message to that peer's [OfferService], in a service
// call. The peer passes it to [Content.Take], and responds once it has stored the file. Set
// Options.Unlisted to keep the file from being announced to other peers.
//
// An offer is valid only until Close, because it refers to this Content's server. Do not store it, for
// example in a letter that may be delivered after a restart: Take would wait for that server until its
// context ends or the peer leaves. After a restart, publish the file again, and send a new offer.
func (c *Content) Offer(ctx context.Context, name string) ([]byte, error) {
	return c.offer(ctx, name, nil)
}

// offerWithDirs implements hooks.Content.OfferWithDirs.
func (c *Content) offerWithDirs(ctx context.Context, name string) (offers [][]byte, err error) {
	var dirs []offeredDir
	for _, e := range c.dirs.get().emptyEntries() {
		dirs = append(dirs, offeredDir{e.Path, offerModes(e.Modes)})
	}
	if name != "" {
		text, err := c.offer(ctx, name, dirs)
		return [][]byte{text}, err
	}
	for len(dirs) > 0 {
		o := offer{Dirs: dirs[:min(len(dirs), dirsPerOffer)]}
		text, err := o.fit()
		if err != nil {
			return nil, err
		}
		offers = append(offers, text)
		dirs = dirs[max(1, len(o.Dirs)):]
	}
	return offers, nil
}

// dirsPerOffer limits an offer of only directories, and so the time that a receiver needs for it.
const dirsPerOffer = 256

// fit returns the text of an offer, after dropping the directories that exceed maxOffer.
func (o *offer) fit() ([]byte, error) {
	text, err := json.Marshal(o)
	for err == nil && len(text) > maxOffer && len(o.Dirs) > 0 {
		o.Dirs = o.Dirs[:int64(len(o.Dirs))*maxOffer/int64(len(text))]
		text, err = json.Marshal(o)
	}
	return text, err
}

func (c *Content) offer(ctx context.Context, name string, dirs []offeredDir) ([]byte, error) {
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
		out.Rescan() // so that another attempt finds the current version
		return nil, err
	}
	is := f.Entry()
	if err := f.Close(); err != nil {
		return nil, err
	}
	if err := c.serve(false); err != nil {
		return nil, err
	}
	o := offer{name, is.SHA256.String(), c.port(), c.attributesOf(&is), dirs}
	text, err := o.fit()
	if omitted := len(dirs) - len(o.Dirs); omitted > 0 {
		c.log.Warn("too many empty directories for an offer: publish without --to to send all of them", "omitted", omitted)
	}
	return text, err
}

// ErrNotTaken is returned by Take when this node rejects the file.
var ErrNotTaken = errors.New("content: the file was rejected")

// Take downloads the file that a peer has offered, and returns once it is in the inbox. text is the
// message that the peer's [Content.Offer] returned.
//
// The error matches [ErrNotTaken] if this node rejects the file, in which case a retry would not
// help. If the roster does not allow the peer to publish that file name, the error also matches
// roster.ErrDenied.
func (c *Content) Take(ctx context.Context, from zyre.ID, text []byte) error {
	if err := goroutine.CheckReentry(c.node); err != nil {
		return err
	}
	if c.ctx.Err() != nil {
		return ErrClosed
	}
	if len(text) > maxOffer { // before decoding, which multiplies the size of a list
		return fmt.Errorf("%w: the offer exceeds %d bytes", ErrNotTaken, maxOffer)
	}
	var o offer
	err := json.Unmarshal(text, &o)
	digest, hexErr := hex.DecodeString(o.SHA256)
	hasOnlyDirs := o.File == "" && len(o.Dirs) > 0
	hasFile := hexErr == nil && len(digest) == len(filemq.SHA256{}) && o.Size >= 0 && o.Port != 0
	if err != nil || (!hasFile && !hasOnlyDirs) {
		return fmt.Errorf("%w: malformed offer", ErrNotTaken)
	}
	p, connected := c.node.Peer(from)
	switch {
	case c.in == nil:
		return fmt.Errorf("%w: the receiver has no inbox", ErrNotTaken)
	case !hasOnlyDirs && (engine.CheckName(o.File) != nil || isGroupName(o.File)):
		return fmt.Errorf("%w: %w: %q", ErrNotTaken, engine.ErrName, o.File)
	case !connected:
		return zyre.ErrUnknownPeer
	case !c.accepts(&p):
		return fmt.Errorf("%w: the receiver does not accept files from this peer", ErrNotTaken)
	}
	if !c.beginWork() {
		return ErrClosed
	}
	defer c.working.Done()

	in := c.inboxOf(c.rightsOf(&p))
	if hasOnlyDirs {
		return in.confirmDirs(ctx, o.Dirs)
	}
	in.takeDirs(ctx, o.Dirs)
	return c.take(ctx, &p, in, &o, o.entry(path.Base(o.File), filemq.SHA256(digest)))
}

// takeDirs creates the empty directories of an offer. A failure is reported, but does not affect the file.
func (b *inbox) takeDirs(ctx context.Context, dirs []offeredDir) {
	var created []string
	for i := 0; i < len(dirs) && b.PreservesModes() && ctx.Err() == nil; i++ {
		e := filemq.Entry{Path: dirs[i].Name, Modes: dirs[i].modes()}
		if err := b.SetModes(ctx, e); err != nil {
			b.notify(filemq.Event{Kind: filemq.Refused, Path: "/" + e.Path, Entry: e, Reason: err.Error(), Err: err})
		} else {
			created = append(created, b.groupDir+e.Path+"/")
		}
	}
	if len(created) > 0 {
		_ = b.Store.AwaitFlushed(created...) // A publisher that needs to know asks confirmDirs.
	}
}

// confirmDirs creates and flushes the directories of an offer that has no file, except those of other groups,
// and returns the first failure. It asks no questions, because the publisher repeats such an offer.
func (b *inbox) confirmDirs(ctx context.Context, dirs []offeredDir) (first error) {
	if b.ask != nil {
		b.ask = func(context.Context, filemq.Entry) bool { return false }
	}
	joined := b.rights.c.node.Groups()
	var created []string
	for i := 0; i < len(dirs) && ctx.Err() == nil; i++ {
		group, name := splitPath(dirs[i].Name)
		if group != "" && !slices.Contains(joined, group) {
			continue
		}
		groupDir, err := storeName(group, "")
		if err = cmp.Or(err, b.rights.check(groupDir+name), b.Moved()); err == nil {
			b.groupDir = groupDir
			err = b.SetModes(ctx, filemq.Entry{Path: name, Modes: dirs[i].modes()})
		}
		if err == nil && b.PreservesModes() {
			created = append(created, groupDir+name+"/")
		} else if err != nil && first == nil {
			first = fmt.Errorf("the empty directory %q was not created: %w", name, err)
		}
	}
	if len(created) > 0 {
		flushErr := b.Store.AwaitFlushed(created...)
		first = cmp.Or(first, flushErr)
	}
	return cmp.Or(first, ctx.Err())
}

// take downloads the file of a valid offer.
func (c *Content) take(ctx context.Context, p *zyre.Peer, in *inbox, o *offer, want filemq.Entry) error {
	in.groupDir = strings.TrimSuffix(o.File, want.Path) // a subscription to one file drops the directory
	in.offered = o.File
	in.isPrivate = true
	if err := in.admit(ctx, o.File, want.SHA256, in.senders.Missing(o.File)); errors.Is(err, filemq.ErrDeclined) {
		return fmt.Errorf("%w: %s", ErrNotTaken, strings.TrimPrefix(err.Error(), "content: "))
	} else if err != nil {
		return err
	}
	if c.incoming.isContested(o.File, want.SHA256) {
		in.clear(ctx, o.File)
	}
	if !c.incoming.isContested(o.File, want.SHA256) && in.isDelivered(ctx, &want) {
		return in.SetModes(ctx, want)
	}
	part, err := in.create(ctx, want, false, in.Store.Resume)
	switch {
	case err == nil: // there is room for the file, and the name is free
		err = part.Close()
	case errors.Is(err, filemq.ErrBusy): // the download is already in progress
		err = nil
	case c.ctx.Err() != nil: // the file was neither accepted nor rejected
		err = ErrClosed
	case ctx.Err() != nil:
		err = ctx.Err()
	default:
		if !errors.Is(err, filemq.ErrDeclined) || errors.Is(err, access.ErrDenied) {
			in.notify(filemq.Event{Kind: filemq.Refused, Path: "/" + o.File, Entry: want, Reason: err.Error(), Err: err})
		}
		err = fmt.Errorf("%w: %w", ErrNotTaken, err)
	}
	if err != nil {
		return err
	}
	err = c.fetchOffer(ctx, p, in, &want, o.Port)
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
	emit := c.notifier(p)
	notify := func(ev filemq.Event) {
		emit(ev)
		name := in.groupDir + want.Path
		mayHaveRival := ev.Kind == filemq.Subscribed || ev.Kind == filemq.Failed && !in.owns(name)
		switch {
		case ev.Kind == filemq.Delivered, mayHaveRival && in.isDelivered(ctx, want): // another transfer delivered it
			cancel(errArrived)
		case errors.Is(ev.Err, filemq.ErrDeclined): // not wrapped, so that the sender learns the reason
			cancel(fmt.Errorf("%w: %s", ErrNotTaken, ev.Reason))
		// Other files can use up the space that Take found. On Windows, only the commit detects an edit that
		// preserves the file's size and modification time.
		case ev.Kind == filemq.Refused, errors.Is(ev.Err, filemq.ErrFull), errors.Is(ev.Err, fileguard.ErrChanged):
			cancel(fmt.Errorf("%w: %w", ErrNotTaken, ev.Err))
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
	if err = client.Subscribe("/"+in.groupDir+want.Path, in); err == nil {
		_ = c.node.WaitFor(ctx, func() bool { _, connected := c.node.Peer(p.ID); return !connected })
		if err = context.Cause(ctx); err == nil {
			err = zyre.ErrUnknownPeer
		}
	}
	if errors.Is(err, errArrived) {
		err = nil
	}
	return errors.Join(err, client.Close(context.Background()))
}

var errArrived = errors.New("content: the file has already been received")
