package talk

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"
)

// Limits of one message.
const (
	MaxText = 16_000  // bytes
	MaxFile = 4 << 30 // bytes

	maxNameBytes  = 255       // bytes of the name of a room, a node or a file
	maxOrder = 1<<53 - 2 // exact in JavaScript; as a time, in the year 2255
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
		return errors.New("an ID has 32 digits")
	}
	_, err := hex.Decode(d[:], text)
	return err
}

// A record is a message as it travels and as it is stored. It never changes: other content has
// another ID.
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
	// Occurrence is not zero if a chat has written down the plain text of another program. It counts how
	// often that program has said this text in this room.
	Occurrence int64 `json:"heard,omitempty"`
	// Ephemeral means that no chat stores the record or passes it on.
	Ephemeral bool `json:"fleeting,omitempty"`
	// Signer is the key of a chat with a lasting identity. It proves no name. It only keeps others
	// from using up that chat's share of a room.
	Signer    []byte `json:"signer,omitempty"`
	Signature []byte `json:"signature,omitempty"` // of the ID
}

// hashOf returns the digest of texts and numbers.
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

// id returns the digest of everything but the signature.
func (r *record) id() digest {
	var fleeting int64
	if r.Ephemeral {
		fleeting = 1
	}
	return hashOf([]string{
		r.Room, string(r.To.Node[:]), r.To.Guest, string(r.From.Node[:]), r.From.Guest,
		r.Name, r.Host, r.Text, r.File.Name, r.File.SHA256, string(r.Signer),
	}, r.File.Size, r.Order, r.Time, r.Occurrence, fleeting)
}

// sign signs the record, unless key is nil.
func (r *record) sign(key ed25519.PrivateKey) {
	if key == nil {
		return
	}
	r.Signer = key.Public().(ed25519.PublicKey)
	id := r.id()
	r.Signature = ed25519.Sign(key, id[:])
}

// size estimates the memory of the record, in bytes.
func (r *record) size() int {
	const fixed = 500
	return fixed + len(r.Room) + len(r.Name) + len(r.Host) + len(r.Text) + len(r.File.Name)
}

// quotaKey names whose part of a room the record uses up.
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

// check returns an error if a record from a peer or a file is beyond the limits.
func (r *record) check() error {
	isSigned := len(r.Signer) == ed25519.PublicKeySize && len(r.Signature) == ed25519.SignatureSize
	switch {
	case len(r.Text) > MaxText+guestPrefixBytes: // see SayRaw
		return fmt.Errorf("the text has more than %d bytes", MaxText)
	case max(len(r.Room), len(r.Name), len(r.Host), len(r.File.Name)) > maxNameBytes:
		return fmt.Errorf("a name has more than %d bytes", maxNameBytes)
	case r.From.Node.IsZero() || !isGuestID(r.From.Guest) || !isGuestID(r.To.Guest):
		return errors.New("an address is invalid")
	case (r.Room == "") == (r.To == Address{}):
		return errors.New("a message has either a room or a receiver")
	case r.Order < 0 || r.Order > maxOrder || r.Occurrence < 0 || r.Occurrence > maxOrder:
		return errors.New("a number is out of range")
	case r.File != File{} && (r.File.Size < 0 || r.File.Size > MaxFile || !isHex(r.File.SHA256, sumDigits)):
		return errors.New("the attachment is invalid")
	case r.Occurrence > 0 && (r.File != File{} || r.From.Guest != "" || r.Room == "" || isSigned):
		return errors.New("plain text has more than text")
	case !isSigned && len(r.Signer)+len(r.Signature) > 0:
		return errors.New("the signature is invalid")
	}
	return nil
}

// isGuestID reports whether s can be Address.Guest.
func isGuestID(s string) bool { return s == "" || isHex(s, guestDigits) }

func isHex(s string, digits int) bool {
	return len(s) == digits && strings.Trim(s, "0123456789abcdef") == ""
}

// validName returns up to maxWord bytes of s that survive JSON unchanged.
func validName(s string) string { return truncate(strings.ToValidUTF8(s, "\uFFFD"), maxNameBytes) }

// truncate returns at most most bytes of s, without a part of a character at the end.
func truncate(s string, most int) string {
	if len(s) <= most {
		return s
	}
	end := most
	for end > max(0, most-utf8.UTFMax) && !utf8.RuneStart(s[end]) {
		end--
	}
	return s[:end]
}
