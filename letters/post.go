package letters

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk/boxfile"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/letters/internal/box"
	"github.com/zyremesh/go-zyre/zyre"
)

// Letter is what Post takes.
type Letter struct {
	To      zyre.ID // the receiver; zero: any instance of Service
	Service string  // without an endpoint; "" means "inbox"
	Body    []byte  // up to 16 MiB
	// Lane separates letters to one receiver: those of one lane arrive in order, and a lane
	// does not wait for others. Letters in the lane Unordered wait for none.
	Lane    string
	Expires time.Time // zero: after Options.Life
	// Member is a name from the roster, or from a keyring that names its keys. Only a node with that
	// member's key gets the letter: without To, any that takes letters for Service.
	Member string
}

// Unordered is the lane of letters that may arrive in any order, and so arrive sooner.
const Unordered = box.Unordered

// Errors of letters.
var (
	// ErrFull means that as many letters or bytes wait as Options allow.
	ErrFull = box.ErrFull
	// ErrTooLarge means that the body of a letter has more than 16 MiB.
	ErrTooLarge = box.ErrTooLarge
	// ErrUnknown means that the box has no letter with a key.
	ErrUnknown = boxfile.ErrUnknown
	// ErrExpired means that the life of a letter has ended before its answer came.
	ErrExpired = errors.New("the letter has expired")
	// ErrCanceled means that a letter has no answer because it was canceled.
	ErrCanceled = errors.New("the letter was canceled")
	// ErrSettled means that it is too late to cancel a letter.
	ErrSettled = boxfile.ErrSettled
)

// A posting is a letter on its way into a file.
type posting struct {
	draft   box.Draft
	member  string
	host    virtual.Network
	row     boxfile.Letter
	refusal error // why the box has not taken the letter
}

// newPosting checks a letter. host leads to the wall clock.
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

// insert adds the letter, or sets refusal. A refusal is no error of the transaction, which other
// letters share.
func (p *posting) insert(tx *boxfile.Tx, load boxfile.Load, limits box.Limits, numbers *box.Numbers) error {
	p.refusal = limits.Room(load.Letters, load.Bytes, p.draft.Size)
	if p.refusal != nil {
		return nil
	}
	p.row.Chain, p.row.Key = numbers.Next(p.draft.To, boxfile.Destination(p.draft.Service, p.member), p.draft.Lane)
	p.row.Posted = virtual.Now(p.host).UnixMilli()
	p.row.Expires = p.draft.End(p.row.Posted, limits)
	return tx.Insert(&p.row)
}

// result returns what Post returns after a transaction that has ended with err.
func (p *posting) result(err error) (key string, _ error) {
	if err != nil {
		return "", fmt.Errorf("the letter is not in the box: %w", err)
	}
	if p.refusal != nil {
		return "", p.refusal
	}
	return p.row.Key, nil
}

func newNumbers(host virtual.Network) *box.Numbers {
	return box.NewNumbers(func(purpose string) [16]byte { return virtual.Random(host, purpose) })
}

// Post keeps a letter until its receiver has it. When Post returns a key, the letter is on
// disk. When it returns an error, the letter is not in the box. No other letter ever has the
// same key. A handler can't post after Delivery.Begin. If the rules of the roster do not let this
// node call the service, the error matches roster.ErrDenied.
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
	err = b.file.Commit(ctx, func(tx *boxfile.Tx) error {
		load, err := tx.Load()
		if err != nil {
			return err
		}
		return p.insert(tx, load, b.limits, b.numbers)
	})
	key, err = p.result(b.explain(err))
	if err == nil {
		b.do(func(mono.Time) { b.engine.Posted(p.row.Chain) })
	}
	return key, err
}

// Add posts a letter into a box that another program has open, which sends it within a
// second. If none has, the letter waits until one does. Add obeys the Options with which the box
// was opened last. It knows no roster: the program that sends the letter applies that.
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
		load, err := tx.RoughLoad()
		if err == nil && limits.Room(load.Letters, load.Bytes, len(l.Body)) != nil {
			load, err = tx.Load()
		}
		if err == nil {
			err = p.insert(tx, load, limits, newNumbers(host))
		}
		if err != nil || p.refusal != nil {
			return err
		}
		return tx.MarkAdded()
	}))
}
