package swarm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
)

// Kind is the type of a message.
type Kind byte

// The kinds of messages.
const (
	Want      Kind = 1
	Ask       Kind = 2
	There     Kind = 3
	Without   Kind = 4
	Look      Kind = 5
	Ranges    Kind = 6
	Cut       Kind = 7
	Digests   Kind = 16
	Piece     Kind = 17
	Elsewhere Kind = 18
	No        Kind = 19
	Has       Kind = 20
	Peers     Kind = 21
	Chunks    Kind = 22
	Packed    Kind = 23
)

const (
	version   = 1
	signature = 0xAAA8
	// WholeFile is the value of Msg.Piece in a No that refers to the whole file.
	WholeFile = 1<<32 - 1
	// MaxHolders is the maximum number of holders in an Elsewhere.
	MaxHolders = 2
	// MaxPeers is the maximum number of holders in a Peers.
	MaxPeers = 16
	// PieceHead is the size of a Piece without its Data, in bytes.
	PieceHead = 11
	// maxName is the longest name of a file, and maxReason the longest Reason, in bytes.
	maxName     = 4096
	maxReason   = 255
	holderBytes = 2 + 16 + 32
)

// Holder is a peer that serves pieces.
type Holder struct {
	Addr netip.AddrPort // the port is 0 if the peer does not accept connections
	Key  [32]byte       // zero without CURVE
}

// Msg is a message. Each Kind uses some of the fields.
type Msg struct {
	Kind Kind

	Digests bool // Want: the receiver wants the digests
	Port    uint16
	SHA256  [32]byte
	Name    string

	Piece uint32 // Ask, Ranges, Piece, Elsewhere, No
	Need  Need   // Ask, Ranges

	Bytes uint64 // There

	Have Set // Has; in a parsed message, it shares the memory of the frame and includes the rest of it

	Sums []byte // Digests: 32 bytes each; in a parsed message, it shares the memory of the frame

	Offset uint32 // Piece: offset in the piece
	Data   []byte // Piece, Ranges, Chunks, Packed; in a parsed message, it shares the memory of the frame

	Holders []Holder // Elsewhere, Peers; Without has one
	Reason  string   // No
}

// ErrMessage is returned for a malformed frame.
var ErrMessage = errors.New("swarm: malformed message")

// Append appends the frame of a message.
func (m *Msg) Append(dst []byte) []byte {
	dst = append(binary.BigEndian.AppendUint16(dst, signature), byte(m.Kind))
	switch m.Kind {
	case Want:
		dst = binary.BigEndian.AppendUint16(append(dst, version, bit(m.Digests)), m.Port)
		dst = append(dst, m.SHA256[:]...)
		return append(binary.BigEndian.AppendUint32(dst, uint32(len(m.Name))), m.Name...)
	case There:
		return binary.BigEndian.AppendUint64(dst, m.Bytes)
	case Digests:
		return append(dst, m.Sums...)
	case Without, Peers:
		return appendHolders(dst, m.Holders)
	case Look, Cut:
		return dst
	case Chunks, Packed:
		return append(dst, m.Data...)
	case Has:
		return append(dst, m.Have...)
	}
	dst = binary.BigEndian.AppendUint32(dst, m.Piece)
	switch m.Kind {
	case Ask:
		dst = append(dst, byte(m.Need))
	case Ranges:
		dst = append(append(dst, byte(m.Need)), m.Data...)
	case Piece:
		dst = append(binary.BigEndian.AppendUint32(dst, m.Offset), m.Data...)
	case Elsewhere:
		dst = appendHolders(dst, m.Holders)
	case No:
		dst = append(dst, m.Reason[:min(len(m.Reason), maxReason)]...)
	}
	return dst
}

func bit(b bool) byte {
	if b {
		return 1
	}
	return 0
}

func appendHolders(dst []byte, holders []Holder) []byte {
	for _, h := range holders {
		addr := h.Addr.Addr().As16()
		dst = append(binary.BigEndian.AppendUint16(dst, h.Addr.Port()), addr[:]...)
		dst = append(dst, h.Key[:]...)
	}
	return dst
}

// parseHolders parses a list of holders, whose length must be between 1 and most.
func parseHolders(b []byte, most int) (holders []Holder, ok bool) {
	if len(b) == 0 || len(b)%holderBytes != 0 || len(b) > most*holderBytes {
		return nil, false
	}
	for ; len(b) > 0; b = b[holderBytes:] {
		addr := netip.AddrFrom16([16]byte(b[2:18])).Unmap()
		holders = append(holders, Holder{netip.AddrPortFrom(addr, binary.BigEndian.Uint16(b)), [32]byte(b[18:50])})
	}
	return holders, true
}

// Parse parses a frame. If it is malformed, the error matches ErrMessage.
func Parse(b []byte) (m Msg, err error) {
	if len(b) < 3 || binary.BigEndian.Uint16(b) != signature {
		return m, fmt.Errorf("%w: missing signature", ErrMessage)
	}
	m.Kind = Kind(b[2])
	b = b[3:]
	ok := false
	switch m.Kind {
	case Want:
		ok = m.parseWant(b)
	case There:
		if ok = len(b) == 8; ok {
			m.Bytes = binary.BigEndian.Uint64(b)
		}
	case Without:
		m.Holders, ok = parseHolders(b, 1)
	case Peers:
		m.Holders, ok = parseHolders(b, MaxPeers)
	case Look, Cut:
		ok = len(b) == 0
	case Chunks, Packed:
		m.Data = b
		ok = len(b) > 0
	case Has:
		m.Have = b
		ok = len(b) > 0 && len(b) <= MaxPieces/8
	case Digests:
		m.Sums = b
		ok = len(b) > 0 && len(b)%32 == 0 && len(b) <= 32*MaxPieces
	case Ask, Ranges, Piece, Elsewhere, No:
		if len(b) >= 4 {
			m.Piece = binary.BigEndian.Uint32(b)
			ok = m.parsePiece(b[4:])
		}
	}
	if !ok {
		return Msg{}, fmt.Errorf("%w: message ID %d with a length of %d bytes", ErrMessage, m.Kind, len(b))
	}
	return m, nil
}

func (m *Msg) parseWant(b []byte) bool {
	const fixed = 1 + 1 + 2 + 32 + 4
	if len(b) < fixed || b[0] != version || b[1] > 1 {
		return false
	}
	m.Digests = b[1] == 1
	m.Port = binary.BigEndian.Uint16(b[2:])
	m.SHA256 = [32]byte(b[4:36])
	n := binary.BigEndian.Uint32(b[36:])
	m.Name = string(b[fixed:min(len(b), fixed+maxName)])
	return n > 0 && n <= maxName && uint64(len(b)) == fixed+uint64(n)
}

// parsePiece parses what follows the number of a piece.
func (m *Msg) parsePiece(b []byte) bool {
	switch m.Kind {
	case Ask:
		if len(b) != 1 || Need(b[0]) > Must {
			return false
		}
		m.Need = Need(b[0])
	case Ranges:
		if len(b) <= 1 || Need(b[0]) > Must {
			return false
		}
		m.Need = Need(b[0])
		m.Data = b[1:]
	case Piece:
		if len(b) <= 4 {
			return false
		}
		m.Offset = binary.BigEndian.Uint32(b)
		m.Data = b[4:]
	case Elsewhere:
		holders, ok := parseHolders(b, MaxHolders)
		m.Holders = holders
		return ok
	case No:
		m.Reason = string(b[:min(len(b), maxReason)])
		return len(b) <= maxReason
	}
	return true
}
