package model

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/zyre"
)

// Whispers is the room name under which a chat stores its whispers.
const Whispers = ""

// Limits of one message.
const (
	MaxText = 16_000  // bytes
	MaxFile = 4 << 30 // bytes

	MaxNameBytes = 255       // for the name of a room, a node or a file
	MaxOrder     = 1<<53 - 2 // exact in JavaScript; as a time, in the year 2255
	// GuestDigits is the length of a guest's ID.
	GuestDigits = 32
	// SumDigits is the length of File.SHA256.
	SumDigits = 2 * sha256.Size
)

// A Digest identifies a record by its content.
type Digest [16]byte

// String returns the digest as hex digits.
func (d Digest) String() string { return hex.EncodeToString(d[:]) }

// MarshalText implements encoding.TextMarshaler.
func (d Digest) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (d *Digest) UnmarshalText(text []byte) error {
	if hex.DecodedLen(len(text)) != len(d) {
		return errors.New("an ID must have 32 hex digits")
	}
	_, err := hex.Decode(d[:], text)
	return err
}

// A Record is a message as it is sent and stored. It is immutable, because its ID is the digest of its
// content.
type Record struct {
	Room  string  `json:"room,omitempty"`
	To    Address `json:"to,omitzero"`
	From  Address `json:"from"`
	Name  string  `json:"name"`
	Host  string  `json:"host,omitempty"`
	Order int64   `json:"order"` // the time of the room, in microseconds: see history.Room.NextOrder
	Time  int64   `json:"time"`  // Unix milliseconds, by the author's clock
	Text  string  `json:"text,omitempty"`
	File  File    `json:"file,omitzero"`
	// Occurrence is positive if a chat has recorded another program's plain text. It counts how often
	// that program has sent this text to this room, which distinguishes a repeated text from a
	// duplicate record.
	Occurrence int64 `json:"heard,omitempty"`
	// Ephemeral means that no chat stores or relays the record.
	Ephemeral bool `json:"fleeting,omitempty"`
	// Deletes is the ID of the message that this record deletes.
	Deletes Digest `json:"deletes,omitzero"`
	// Signer is the public key of the author's chat, if it has one. It authenticates no name; it only
	// prevents others from using up that chat's quota, and from deleting its messages.
	Signer    []byte `json:"signer,omitempty"`
	Signature []byte `json:"signature,omitempty"` // covers the ID, or the deletionStatement
}

// HashOf returns the digest of texts and numbers. Length prefixes keep the boundaries between texts
// unambiguous.
func HashOf(texts []string, numbers ...int64) Digest {
	b := make([]byte, 0, 512)
	for _, text := range texts {
		b = binary.BigEndian.AppendUint32(b, uint32(len(text)))
		b = append(b, text...)
	}
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	sum := sha256.Sum256(b)
	return Digest(sum[:])
}

// ID returns the digest that identifies the record in all chats.
func (r *Record) ID() Digest {
	if r.IsDeletion() {
		return DeletionID(r.Signer, r.Deletes)
	}
	return r.contentDigest()
}

// contentDigest returns the digest of a message without its signature.
func (r *Record) contentDigest() Digest {
	var ephemeral int64
	if r.Ephemeral {
		ephemeral = 1
	}
	return HashOf([]string{
		r.Room, string(r.To.Node[:]), r.To.Guest, string(r.From.Node[:]), r.From.Guest,
		r.Name, r.Host, r.Text, r.File.Name, r.File.SHA256, string(r.Signer),
	}, r.File.Size, r.Order, r.Time, r.Occurrence, ephemeral)
}

// Sign signs the record, unless key is nil.
func (r *Record) Sign(key ed25519.PrivateKey) {
	if key == nil {
		return
	}
	r.Signer = key.Public().(ed25519.PublicKey)
	if r.IsDeletion() {
		r.Signature = ed25519.Sign(key, r.deletionStatement())
		return
	}
	id := r.ID()
	r.Signature = ed25519.Sign(key, id[:])
}

// Size estimates the memory of the record, in bytes.
func (r *Record) Size() int {
	const fixed = 500
	return fixed + len(r.Room) + len(r.Name) + len(r.Host) + len(r.Text) + len(r.File.Name)
}

// QuotaKey identifies the quota that the record counts against. Ephemeral records have separate quotas, so
// that they cannot displace stored ones. So do deletions, which must outlast any number of messages.
func (r *Record) QuotaKey() string {
	kind := "kept "
	if r.Ephemeral {
		kind = "fleeting "
	} else if r.IsDeletion() {
		kind = "deleted "
	}
	switch {
	case len(r.Signer) > 0:
		return kind + "key " + string(r.Signer) + r.From.Guest
	case strings.HasPrefix(r.From.Node.String(), r.Name):
		return kind + "unnamed" // commands without --name have a new name in each run
	}
	return kind + "name " + r.Name
}

// Check returns an error if a record from a peer or from disk is malformed or exceeds a limit.
func (r *Record) Check() error {
	hasRoom := r.Room != ""
	hasReceiver := r.To != Address{}
	hasFile := r.File != File{}
	isSigned := len(r.Signer) == ed25519.PublicKeySize && len(r.Signature) == ed25519.SignatureSize
	isBareShout := hasRoom && !hasFile && !isSigned && r.From.Guest == ""
	switch {
	case len(r.Text) > MaxRecordText:
		return fmt.Errorf("text exceeds %d bytes", MaxText)
	case max(len(r.Room), len(r.Name), len(r.Host), len(r.File.Name)) > MaxNameBytes:
		return fmt.Errorf("name exceeds %d bytes", MaxNameBytes)
	case r.From.Node.IsZero() || !isGuestID(r.From.Guest) || !isGuestID(r.To.Guest):
		return errors.New("invalid address")
	case hasRoom == hasReceiver:
		return errors.New("a message needs either a room or a receiver")
	case !IsOrder(r.Order) || !IsOrder(r.Occurrence):
		return errors.New("number out of range")
	case hasFile && !r.File.isValid():
		return errors.New("invalid attachment")
	case r.Occurrence > 0 && !isBareShout:
		return errors.New("a plain-text record may contain only text for a room")
	case !isSigned && len(r.Signer)+len(r.Signature) > 0:
		return errors.New("invalid signature")
	case r.IsDeletion() && !r.isValidDeletion():
		return errors.New("invalid deletion")
	}
	return nil
}

// MaxRecordText limits the text of a record. It exceeds MaxText because SayRaw must send a record for
// every shout that receivers could take for the plain copy of a guest's message.
const MaxRecordText = MaxText + guestPrefixBytes

// guestPrefixBytes is an upper limit for the prefix that precedes a guest's text in its plain copy.
const guestPrefixBytes = 200

// IsOrder reports whether n can be Record.Order.
func IsOrder(n int64) bool { return n >= 0 && n <= MaxOrder }

func (f File) isValid() bool { return f.Size >= 0 && f.Size <= MaxFile && IsHex(f.SHA256, SumDigits) }

// IsWrittenBy reports whether the record names a node as its author. A record of plain text never
// does, because it was created by a chat that overheard the author.
func (r *Record) IsWrittenBy(node zyre.ID) bool { return r.From.Node == node && r.Occurrence == 0 }

// IsNote reports whether the record is a whisper to its own author.
func (r *Record) IsNote() bool { return r.To == r.From }

// isGuestID reports whether s can be Address.Guest.
func isGuestID(s string) bool { return s == "" || IsHex(s, GuestDigits) }

// IsHex reports whether s consists of that many lower-case hex digits.
func IsHex(s string, digits int) bool {
	return len(s) == digits && strings.Trim(s, "0123456789abcdef") == ""
}

// ValidName returns s as valid UTF-8 of at most MaxNameBytes, so that it survives JSON unchanged.
func ValidName(s string) string {
	return usertext.Truncate(strings.ToValidUTF8(s, "\uFFFD"), MaxNameBytes)
}

// IsFromDevice reports whether a host wrote the record on a linked device. Such a record has a Host but no
// guest.
func (r *Record) IsFromDevice() bool { return r.From.Guest == "" && r.Host != "" }

// TextID identifies a text from one program in one room, however often it is repeated.
func (r *Record) TextID() Digest {
	return HashOf([]string{r.Room, string(r.From.Node[:]), r.Name, r.Text})
}

// Encode returns the JSON of one of the chat's types.
func Encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic("invariant: the chat's types can be encoded as JSON: " + err.Error())
	}
	return text
}
