package talk

import "github.com/zyremesh/go-zyre/internal/talk/model"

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

	digest      = model.Digest
	record      = model.Record
	participant = model.Participant
	reference   = model.Reference
)

// Whispers is the room name under which a chat stores its whispers.
const Whispers = model.Whispers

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
	MaxText       = model.MaxText
	MaxFile       = model.MaxFile
	MaxBatch      = model.MaxBatch
	MaxRecipients = model.MaxRecipients
)

// QuoteName returns a claimed name in a form that cannot be confused with the text around it.
func QuoteName(name string) string { return model.QuoteName(name) }
