package talk

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/text/usertext"
	"github.com/zyremesh/go-zyre/zyre"
)

// Limits of one message.
const (
	MaxText = 16_000  // bytes
	MaxFile = 4 << 30 // bytes

	maxNameBytes = 255       // for the name of a room, a node or a file
	maxOrder     = 1<<53 - 2 // exact in JavaScript; as a time, in the year 2255
	// guestDigits is the length of a guest's ID.
	guestDigits = 32
	// sumDigits is the length of File.SHA256.
	sumDigits = 2 * sha256.Size
)

// A digest identifies a record by its content.
type digest [16]byte

func (d digest) String() string { return hex.EncodeToString(d[:]) }

func (d digest) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

func (d *digest) UnmarshalText(text []byte) error {
	if hex.DecodedLen(len(text)) != len(d) {
		return errors.New("an ID must have 32 hex digits")
	}
	_, err := hex.Decode(d[:], text)
	return err
}

// A record is a message as it is sent and stored. It is immutable, because its ID is the digest of its
// content.
type record struct {
	Room  string  `json:"room,omitempty"`
	To    Address `json:"to,omitzero"`
	From  Address `json:"from"`
	Name  string  `json:"name"`
	Host  string  `json:"host,omitempty"`
	Order int64   `json:"order"` // the time of the room, in microseconds: see nextOrder
	Time  int64   `json:"time"`  // Unix milliseconds, by the author's clock
	Text  string  `json:"text,omitempty"`
	File  File    `json:"file,omitzero"`
	// Occurrence is positive if a chat has recorded another program's plain text. It counts how often
	// that program has sent this text to this room, which distinguishes a repeated text from a
	// duplicate record.
	Occurrence int64 `json:"heard,omitempty"`
	// Ephemeral means that no chat stores or relays the record.
	Ephemeral bool `json:"fleeting,omitempty"`
	// Deletes is the ID of the message that this record deletes. See deletion.go.
	Deletes digest `json:"deletes,omitzero"`
	// Signer is the public key of the author's chat, if it has one. It authenticates no name; it only
	// prevents others from using up that chat's quota, and from deleting its messages.
	Signer    []byte `json:"signer,omitempty"`
	Signature []byte `json:"signature,omitempty"` // covers the ID, or the deletionStatement
}

// hashOf returns the digest of texts and numbers. Length prefixes keep the boundaries between texts
// unambiguous.
func hashOf(texts []string, numbers ...int64) digest {
	b := make([]byte, 0, 512)
	for _, text := range texts {
		b = binary.BigEndian.AppendUint32(b, uint32(len(text)))
		b = append(b, text...)
	}
	for _, n := range numbers {
		b = binary.BigEndian.AppendUint64(b, uint64(n))
	}
	sum := sha256.Sum256(b)
	return digest(sum[:])
}

func (r *record) id() digest {
	if r.isDeletion() {
		return deletionID(r.Signer, r.Deletes)
	}
	return r.contentDigest()
}

// contentDigest returns the digest of a message without its signature.
func (r *record) contentDigest() digest {
	var ephemeral int64
	if r.Ephemeral {
		ephemeral = 1
	}
	return hashOf([]string{
		r.Room, string(r.To.Node[:]), r.To.Guest, string(r.From.Node[:]), r.From.Guest,
		r.Name, r.Host, r.Text, r.File.Name, r.File.SHA256, string(r.Signer),
	}, r.File.Size, r.Order, r.Time, r.Occurrence, ephemeral)
}

// sign signs the record, unless key is nil.
func (r *record) sign(key ed25519.PrivateKey) {
	if key == nil {
		return
	}
	r.Signer = key.Public().(ed25519.PublicKey)
	if r.isDeletion() {
		r.Signature = ed25519.Sign(key, r.deletionStatement())
		return
	}
	id := r.id()
	r.Signature = ed25519.Sign(key, id[:])
}

// size estimates the memory of the record, in bytes.
func (r *record) size() int {
	const fixed = 500
	return fixed + len(r.Room) + len(r.Name) + len(r.Host) + len(r.Text) + len(r.File.Name)
}

// quotaKey identifies the quota that the record counts against. Ephemeral records have separate quotas, so
// that they cannot displace stored ones.
func (r *record) quotaKey() string {
	kind := "kept "
	if r.Ephemeral {
		kind = "fleeting "
	}
	switch {
	case len(r.Signer) > 0:
		return kind + "key " + string(r.Signer) + r.From.Guest
	case strings.HasPrefix(r.From.Node.String(), r.Name):
		return kind + "unnamed" // commands without --name have a new name in each run
	}
	return kind + "name " + r.Name
}

// check returns an error if a record from a peer or from disk is malformed or exceeds a limit.
func (r *record) check() error {
	hasRoom := r.Room != ""
	hasReceiver := r.To != Address{}
	hasFile := r.File != File{}
	isSigned := len(r.Signer) == ed25519.PublicKeySize && len(r.Signature) == ed25519.SignatureSize
	isBareShout := hasRoom && !hasFile && !isSigned && r.From.Guest == ""
	switch {
	case len(r.Text) > maxRecordText:
		return fmt.Errorf("text exceeds %d bytes", MaxText)
	case max(len(r.Room), len(r.Name), len(r.Host), len(r.File.Name)) > maxNameBytes:
		return fmt.Errorf("name exceeds %d bytes", maxNameBytes)
	case r.From.Node.IsZero() || !isGuestID(r.From.Guest) || !isGuestID(r.To.Guest):
		return errors.New("invalid address")
	case hasRoom == hasReceiver:
		return errors.New("a message needs either a room or a receiver")
	case !isOrder(r.Order) || !isOrder(r.Occurrence):
		return errors.New("number out of range")
	case hasFile && !r.File.isValid():
		return errors.New("invalid attachment")
	case r.Occurrence > 0 && !isBareShout:
		return errors.New("a plain-text record may contain only text for a room")
	case !isSigned && len(r.Signer)+len(r.Signature) > 0:
		return errors.New("invalid signature")
	case r.isDeletion() && !r.isValidDeletion():
		return errors.New("invalid deletion")
	}
	return nil
}

// maxRecordText limits the text of a record. It exceeds MaxText because SayRaw must send a record for
// every shout that receivers could take for the plain copy of a guest's message.
const maxRecordText = MaxText + guestPrefixBytes

func isOrder(n int64) bool { return n >= 0 && n <= maxOrder }

func (f File) isValid() bool { return f.Size >= 0 && f.Size <= MaxFile && isHex(f.SHA256, sumDigits) }

// isWrittenBy reports whether the record names a node as its author. A record of plain text never
// does, because it was created by a chat that overheard the author.
func (r *record) isWrittenBy(node zyre.ID) bool { return r.From.Node == node && r.Occurrence == 0 }

// isNote reports whether the record is a whisper to its own author.
func (r *record) isNote() bool { return r.To == r.From }

// isGuestID reports whether s can be Address.Guest.
func isGuestID(s string) bool { return s == "" || isHex(s, guestDigits) }

func isHex(s string, digits int) bool {
	return len(s) == digits && strings.Trim(s, "0123456789abcdef") == ""
}

// validName returns s as valid UTF-8 of at most maxNameBytes, so that it survives JSON unchanged.
func validName(s string) string {
	return usertext.Truncate(strings.ToValidUTF8(s, "\uFFFD"), maxNameBytes)
}
