package talk

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// Types that the parts define.
type (
	// An Address identifies a person.
	Address = model.Address
	// A Who contains a person's address and names.
	Who = model.Who
	// A File describes an attachment.
	File = model.File
	// A Batch identifies the position of a file among those that were sent together.
	Batch = model.Batch
	// State is the delivery state of a whisper.
	State = model.State
	// Limits restrict the disk space that files may use.
	Limits = attachments.Limits
	// An Upload is a file that has been staged, and not sent yet.
	Upload = attachments.Upload

	entry       = history.Entry
	digest      = model.Digest
	record      = model.Record
	participant = model.Participant
	reference   = model.Reference
)

// Whispers is the room name under which a chat stores its whispers.
const Whispers = model.Whispers

// Values of Options.Keep.
const (
	DefaultKeep = retention.Window
	Forever     = retention.Forever
)

// The states of a whisper. See model.State.
const (
	Waiting   = model.Waiting
	Held      = model.Held
	Offered   = model.Offered
	Delivered = model.Delivered
	Sent      = model.Sent
	Failed    = model.Failed
)

// Limits that user interfaces show or check.
const (
	Days          = retention.Days
	PerPerson     = history.PerPerson
	MaxGuests     = model.MaxGuests
	MaxText       = model.MaxText
	MaxFile       = model.MaxFile
	MaxBatch      = model.MaxBatch
	MaxRecipients = model.MaxRecipients
)

// Errors of the store of attachments.
var (
	ErrTooLarge  = attachments.ErrTooLarge
	ErrNoSpace   = attachments.ErrNoSpace
	ErrOffset    = attachments.ErrOffset
	ErrNoPreview = attachments.ErrNoPreview
)

// SafePath converts a File.Name to a relative path that is safe to create on every system.
func SafePath(name string) string { return attachments.SafePath(name) }

// Numbered returns the name of the nth file of one name, such as "plan (2).txt".
func Numbered(name string, n int) string { return attachments.Numbered(name, n) }

// IsUnsafeInName reports whether r breaks a line, controls a terminal, or can disguise an extension.
func IsUnsafeInName(r rune) bool { return attachments.IsUnsafeInName(r) }

// KeepText describes a value of Options.Keep, as in "90 days" or "forever".
func KeepText(keep time.Duration) string { return history.KeepText(keep) }

// QuoteName returns a claimed name in a form that cannot be confused with the text around it.
func QuoteName(name string) string { return model.QuoteName(name) }
