package box

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// Inbox is the service that receives letters addressed to a node itself.
const Inbox = "inbox"

const (
	day     = 24 * time.Hour
	maxBody = 16 << 20
	maxLane = 255
	maxLife = 10 * 365 * day
)

// Errors for letters that a box does not accept.
var (
	ErrFull     = errors.New("the box is full")
	ErrTooLarge = errors.New("the letter is too large: publish the file with package content, and send its name in the letter")
)

// Limits restrict the pending letters in a box.
type Limits struct {
	Letters int
	Bytes   int64
	Life    time.Duration // lifetime of a letter without an expiry time
}

// WithDefaults returns the limits with defaults for zero fields.
func (l Limits) WithDefaults() Limits {
	return Limits{Letters: cmp.Or(l.Letters, 1_000_000), Bytes: cmp.Or(l.Bytes, 4<<30), Life: cmp.Or(l.Life, 30*day)}
}

// Room returns ErrFull unless a letter of size bytes fits alongside the pending ones.
func (l Limits) Room(letters int, bytes int64, size int) error {
	if letters >= l.Letters || bytes+int64(size) > l.Bytes {
		return fmt.Errorf("%w: %d letters totaling %d bytes are pending, and the limit is %d letters or %d bytes", ErrFull, letters, bytes, l.Letters, l.Bytes)
	}
	return nil
}

// A Draft is a letter that is about to be posted.
type Draft struct {
	To      zre.ID
	Service string
	Lane    string
	Size    int
	Now     time.Time // the wall clock when the letter was submitted
	Expires time.Time // zero selects Limits.Life
}

// Check returns an error if the letter is invalid, regardless of the box's limits.
func (d *Draft) Check() error {
	life := d.Expires.Sub(d.Now)
	isLifeOutOfRange := life <= 0 || life > maxLife
	switch {
	case d.To.IsZero() && d.Service == Inbox:
		return errors.New("letter: no receiver: expected a node ID, a member, or a service other than inbox")
	case d.Size > maxBody:
		return fmt.Errorf("%w: %d bytes exceed the limit of %d", ErrTooLarge, d.Size, maxBody)
	case len(d.Lane) > maxLane:
		return fmt.Errorf("letter: the lane name is %d bytes long, and the limit is %d", len(d.Lane), maxLane)
	case !d.Expires.IsZero() && isLifeOutOfRange:
		return fmt.Errorf("letter: invalid expiry time %v: expected a time in the next ten years", d.Expires.Round(0))
	}
	return nil
}

// End returns when the letter expires if it is stored at the time posted. If the clock has jumped since
// the letter was submitted, its lifetime is preserved.
func (d *Draft) End(posted Millis, limits Limits) Millis {
	if d.Expires.IsZero() {
		return posted + limits.Life.Milliseconds()
	}
	passed := posted - d.Now.UnixMilli()
	if isJump(passed) {
		return d.Expires.UnixMilli() + passed
	}
	return d.Expires.UnixMilli()
}
