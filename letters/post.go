package letters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/base/virtual"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/zyre"
)

// Letter is a message to be sent with [Box.Post] or [Add].
type Letter struct {
	To      zyre.ID // the receiver; if zero, any instance of Service ("inbox" needs To or Member)
	Service string  // a service name without an endpoint; default "inbox"
	Body    []byte  // up to 16 MiB
	// Lane divides the letters to one receiver into independent queues. Letters in the same lane
	// arrive in order, and lanes do not block each other, except that they share the limits on
	// letters in flight to a receiver. Use [Unordered] for letters whose order does not matter.
	Lane    string
	Expires time.Time // if zero, the letter expires after Options.Life
	// Member is a name from the roster, or from a keyring with named keys. If it is set, the letter is
	// delivered only to a node with that member's key. If To is zero, that can be any of the member's
	// nodes that receives letters for Service.
	Member string
}

// Unordered is the value of [Letter.Lane] for letters whose order does not matter. They can arrive
// sooner, because several of them are sent concurrently. Its value is "*".
const Unordered = box.Unordered

// Errors returned by a Box and by Add.
var (
	// ErrFull means that the pending letters have reached Options.Letters or Options.Bytes, or have
	// filled the disk.
	ErrFull = box.ErrFull
	// ErrTooLarge means that the body of a letter exceeds 16 MiB.
	ErrTooLarge = box.ErrTooLarge
	// ErrUnknown means that the box contains no letter with the given key. From [Box.Answer], it can also
	// mean that the receiver no longer knows the outcome. Either way, the letter may have been handled.
	ErrUnknown = boxfile.ErrUnknown
	// ErrExpired means that the letter expired before a response arrived.
	ErrExpired = errors.New("the letter has expired")
	// ErrCanceled means that the letter was canceled before a response arrived.
	ErrCanceled = errors.New("the letter was canceled")
	// ErrSettled means that the letter has already reached a final state, and cannot be canceled.
	ErrSettled = boxfile.ErrSettled
)

// A posting is a letter that is about to be inserted into the file.
type posting struct {
	draft   box.Draft
	member  string
	host    virtual.Network
	row     boxfile.Letter
	refusal error // why the box rejected the letter
	marked  int64 // the letter that the transaction has marked as sent, or zero
}

// newPosting validates a letter. host provides the wall clock.
func newPosting(l *Letter, host virtual.Network) (*posting, error) {
	name := cmp.Or(l.Service, box.Inbox)
	if err := boxfile.CheckService(name); err != nil {
		return nil, err
	}
	to := l.To
	if to.IsZero() && l.Member != "" {
		to = boxfile.AnyNode
	}
	p := &posting{
		member: l.Member,
		draft:  box.Draft{To: to, Service: name, Lane: l.Lane, Size: len(l.Body), Now: virtual.Now(host).Round(0), Expires: l.Expires},
		host:   host,
		row:    boxfile.Letter{To: to, Service: name, Body: l.Body},
	}
	return p, p.draft.Check()
}

// insert adds the letter, or sets refusal. A refusal must not fail the transaction, which other letters
// share.
func (p *posting) insert(tx *boxfile.Tx, load boxfile.Load, limits box.Limits, numbers *box.Numbers) error {
	p.refusal = limits.Room(load.Letters, load.Bytes, p.draft.Size)
	if p.refusal != nil {
		return nil
	}
	if admitted, err := tx.Admits(p.draft.Size); err != nil || !admitted {
		p.refusal = fmt.Errorf("%w: the disk is too full for another letter", ErrFull)
		return err
	}
	p.row.Chain, p.row.Key = numbers.Next(p.draft.To, boxfile.Destination(p.draft.Service, p.member), p.draft.Lane)
	p.row.Posted = virtual.Now(p.host).UnixMilli()
	p.row.Expires = p.draft.End(p.row.Posted, limits)
	return tx.Insert(&p.row)
}

// result converts the transaction's error, which may be nil, to the results of Post.
func (p *posting) result(err error) (key string, _ error) {
	if boxfile.Full(err) {
		return "", fmt.Errorf("%w: the letter was not stored: %w", ErrFull, err)
	}
	if err != nil {
		return "", fmt.Errorf("the letter was not stored: %w", err)
	}
	if p.refusal != nil {
		return "", p.refusal
	}
	return p.row.Key, nil
}

func newNumbers(host virtual.Network) *box.Numbers {
	return box.NewNumbers(func(purpose string) [16]byte { return virtual.Random(host, purpose) })
}

// Post stores a letter for delivery, and returns its unique key. On success, the letter is on disk. On
// error, it is not in the box. A handler cannot call Post after [Delivery.Begin]. If the roster's rules
// do not allow this node to call the service, the error matches roster.ErrDenied. The caller may reuse
// l.Body after Post returns.
func (b *Box) Post(ctx context.Context, l Letter) (key string, err error) {
	if err := b.usable(ctx, forWriting); err != nil {
		return "", err
	}
	p, err := newPosting(&l, b.mesh.Node().Network())
	if err != nil {
		return "", err
	}
	if err := b.checkPost(ctx, &l, p.draft.Service); err != nil {
		return "", err
	}
	err = b.file.Commit(ctx, func(tx *boxfile.Tx) error { return b.insert(tx, p, l.To) })
	if key, err = p.result(b.explain(err)); err != nil {
		return "", err
	}
	b.do(func(mono.Time) {
		b.engine.Marked(p.row.Chain, p.marked)
		b.engine.Posted(p.row.Chain)
	})
	return key, nil
}

// insert is the transaction of Post. To save a commit, it marks a letter that can leave immediately as
// sent.
func (b *Box) insert(tx *boxfile.Tx, p *posting, to zyre.ID) error {
	load, err := tx.Load()
	if err != nil {
		return err
	}
	if err := p.insert(tx, load, b.limits, b.numbers); err != nil || p.refusal != nil {
		return err
	}
	p.marked = 0 // The transaction may be a retry.
	if tx.IsShared {
		return nil // Another caller could report the chain first, and the engine would take the mark for an attempt.
	}
	b.mu.Lock()
	peer := b.engine.NextReceiver(p.row.Chain, box.Letter{To: to, Member: p.member, Service: p.row.Service, Size: p.draft.Size})
	b.mu.Unlock()
	if !peer.IsZero() {
		p.marked, err = tx.MarkNext(p.row.Chain, peer)
	}
	return err
}

// Add posts a letter to the box at path without opening the box. If another program has it open, that
// program sends the letter within a second. Otherwise the letter waits until the box is opened. Add
// applies the Options with which the box was last opened. It does not check the roster: the program that
// sends the letter does. The caller may reuse l.Body after Add returns.
func Add(ctx context.Context, path string, l Letter) (key string, err error) {
	host := virtual.Owner(path)
	p, err := newPosting(&l, host)
	if err := cmp.Or(ctx.Err(), err); err != nil {
		return "", err
	}
	f, err := boxfile.Open(ctx, path, nil)
	if err != nil {
		return "", err
	}
	defer func() { _ = f.Close() }() // A letter that is committed is safe.
	stored, err := f.Limits()
	if err != nil {
		return p.result(err)
	}
	limits := box.Limits(stored).WithDefaults()
	return p.result(f.Commit(ctx, func(tx *boxfile.Tx) error {
		load, err := tx.EstimateLoad()
		if err == nil {
			err = p.insert(tx, load, limits, newNumbers(host))
		}
		if err == nil && p.refusal != nil { // The exact load may be lower.
			if load, err = tx.Load(); err == nil {
				err = p.insert(tx, load, limits, newNumbers(host))
			}
		}
		if err != nil || p.refusal != nil {
			return err
		}
		return tx.MarkAdded()
	}))
}
