package letters

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/internal/virtual"
	"github.com/zyremesh/go-zyre/letters/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// Letter is what Post takes.
type Letter struct {
	To      zyre.ID // the receiver; zero: any instance of Service
	Service string  // "" means "inbox"
	Body    []byte  // up to 16 MiB
	// Lane separates letters to one receiver: those of one lane arrive in order, and a lane
	// does not wait for others. Letters in the lane Unordered wait for none.
	Lane    string
	Expires time.Time // zero: after Options.Life
}

// Unordered is the lane of letters that may arrive in any order, and so arrive sooner.
const Unordered = "*"

// unorderedLanes is over how many lanes such letters are spread.
const unorderedLanes = 16

const (
	maxBody = 16 << 20
	maxLane = 255
	maxLife = 10 * 365 * 24 * time.Hour
	// maxKnown bounds the lanes of one opening that are kept in memory. A chain may have a
	// new lane at any time.
	maxKnown = 10_000
)

// Errors of letters.
var (
	ErrFull     = errors.New("the box is full")
	ErrTooLarge = errors.New("the letter is too large: publish the file with package content, and name it in the letter")
	ErrUnknown  = errors.New("the box has no letter with this key")
	ErrExpired  = errors.New("the letter has expired")
	ErrCanceled = errors.New("the letter was canceled")
	ErrSettled  = errors.New("the letter is settled already")
)

func (l *Letter) check(now time.Time, life time.Duration) error {
	if l.Service == "" {
		l.Service = "inbox"
	}
	if l.Expires.IsZero() {
		l.Expires = now.Add(life)
	}
	switch {
	case l.To == (zyre.ID{}) && l.Service == "inbox":
		return errors.New("letter: want the ID of a receiver, or a service")
	case service.CheckName(l.Service) != nil:
		return service.CheckName(l.Service)
	case len(l.Body) > maxBody:
		return fmt.Errorf("%w: %d bytes, and at most %d are accepted", ErrTooLarge, len(l.Body), maxBody)
	case len(l.Lane) > maxLane:
		return fmt.Errorf("letter: the name of the lane has %d bytes, and at most %d are accepted", len(l.Lane), maxLane)
	case !l.Expires.After(now) || l.Expires.Sub(now) > maxLife:
		return fmt.Errorf("letter: expires %v: want a time in the next ten years", l.Expires)
	}
	return nil
}

// Post keeps a letter until its receiver has it. When Post returns a key, the letter is on
// disk. No other letter ever has the same key.
func (b *Box) Post(ctx context.Context, l Letter) (key string, err error) {
	if err := errors.Join(ctx.Err(), b.ctx.Err()); err != nil {
		return "", err
	}
	if err := l.check(b.store.wall(), b.opts.Life); err != nil {
		return "", err
	}
	b.mu.Lock()
	if b.count >= b.opts.Letters || b.bytes+int64(len(l.Body)) > b.opts.Bytes {
		b.mu.Unlock()
		return "", fmt.Errorf("%w: %d letters, %d bytes", ErrFull, b.count, b.bytes)
	}
	b.count, b.bytes = b.count+1, b.bytes+int64(len(l.Body))
	b.mu.Unlock()
	_, chain, key, err := b.store.insert(ctx, &l)
	b.mu.Lock()
	defer b.mu.Unlock()
	if err != nil {
		b.count, b.bytes = b.count-1, b.bytes-int64(len(l.Body))
		return "", fmt.Errorf("the letter is not in the box: %w", err)
	}
	if b.outbox.Has(chain) {
		return key, nil
	}
	_ = b.first(chain) // which may be another letter; if it cannot be read, run reports that
	b.signal()
	return key, nil
}

// lane numbers the letters of a chain. Each opening of the store begins new ones: the
// letters of a store that was copied are not taken for those of the copy.
type lane struct {
	id     [16]byte
	number int64
}

const insertLetter = "INSERT INTO letters(key, chain, peer, service, posted, expires, state, size, body) VALUES (?, ?, ?, ?, ?, ?, 'waiting', ?, ?)"

// insert writes a letter to disk, and returns its number in the store, its chain and its key.
// Numbers in the store and in the lane grow together: a receiver drops a letter with a lower
// number than the last.
func (s *store) insert(ctx context.Context, l *Letter) (seq int64, chain, key string, err error) {
	name := "=" + l.Lane
	if l.Lane == Unordered {
		name = fmt.Sprintf("*%d", virtual.Seed(s.host, "unordered")%unorderedLanes)
	}
	chain = formatID(l.To) + " " + l.Service + " " + name
	err = s.commit(ctx, func(tx *sql.Tx) error {
		own := s.lanes[chain]
		if own == nil {
			if len(s.lanes) >= maxKnown {
				clear(s.lanes)
			}
			own = &lane{id: virtual.Random(s.host, chain)}
			s.lanes[chain] = own
		}
		own.number++
		key = engine.Key(own.id, own.number)
		r, err := s.exec(tx, insertLetter, key, chain, formatID(l.To), l.Service, s.wall().UnixMilli(), l.Expires.UnixMilli(), len(l.Body), l.Body)
		if err == nil {
			seq, err = r.LastInsertId()
		}
		return err
	})
	return seq, chain, key, err
}

// Add posts a letter into a box that another program has open, which sends it within a
// second. If none has, the letter waits until one does.
func Add(ctx context.Context, path string, l Letter) (key string, err error) {
	host := virtual.Owner(path)
	if err := l.check(virtual.Now(host), 30*24*time.Hour); err != nil {
		return "", err
	}
	s, err := openStore(path)
	if err != nil {
		return "", err
	}
	s.host = host
	seq, _, key, err := s.insert(ctx, &l)
	if err == nil {
		err = s.commit(ctx, func(tx *sql.Tx) error {
			_, err := tx.Exec("INSERT INTO settings VALUES ('added', ?1) ON CONFLICT DO UPDATE SET value = ?1", seq)
			return err
		})
	}
	return key, errors.Join(err, s.close())
}
