package stream

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/record"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// magic starts requests and replies. Valid ZMTP metadata never starts with a zero byte, so an
	// attacker cannot splice the CURVE handshake of a stream into that of another protocol.
	magic = "\x00\x01"
	// maxFrame limits one frame of the handshake, in bytes.
	maxFrame = 1024
	// maxProofs limits the passphrase proofs in a request or reply, in bytes.
	maxProofs = 2 * curve.ProofSize

	// endMarks announces end records without security, and receipts on a relayed stream. The client
	// offers it like a cipher, and the server sets it as a bit in its choice. Release 0.11.0 requires it.
	endMarks = 0x80
	// knowsReceipts, which 0.11.0 requires too, announces receipts without a relay. A client also offers wantsReceipts
	// if its socket is blind. The server sets withReceipts in its choice if either socket is, and blindServer for its own.
	knowsReceipts = 0x81
	wantsReceipts = 0x82
	withReceipts  = 0x40
	blindServer   = 0x20

	idSize      = len(zre.ID{})
	requestSize = len(magic) + 2*idSize + 2 + 1 // without ciphers and proofs
	replySize   = len(magic) + 1 + 2 + 1        // without proofs
)

// request is the client's part of the handshake.
type request struct {
	from, to zre.ID
	port     uint16
	ciphers  record.Offer // and the offers of endMarks and receipts
	proofs   []byte
}

// status is the server's decision.
type status byte

const (
	statusOK status = iota
	statusNoListener
	statusMayNotCall
	statusMayNotServe
	statusUnauthorized
	statusUnknownPeer
	statusTooMany // never sent, because clients do not know it: the server closes the connection
)

// reply is the server's part of the handshake. A refusal has only a status.
type reply struct {
	status      status
	sourcePort  uint16
	cipher      record.Cipher // 0 without security
	hasReceipts bool          // even without a relay
	isBlind     bool
	proofs      []byte
}

func (r *request) encode() []byte {
	b := append([]byte(magic), r.from[:]...)
	b = append(b, r.to[:]...)
	b = binary.BigEndian.AppendUint16(b, r.port)
	b = append(b, byte(len(r.ciphers)))
	b = append(b, r.ciphers...)
	return append(b, r.proofs...)
}

// parseRequest returns a request that refers to b.
func parseRequest(b []byte) (request, error) {
	if len(b) < requestSize || string(b[:len(magic)]) != magic {
		return request{}, errMalformed
	}
	fixed, rest := b[len(magic):requestSize], b[requestSize:]
	r := request{from: zre.ID(fixed), to: zre.ID(fixed[idSize:]), port: binary.BigEndian.Uint16(fixed[2*idSize:])}
	ciphers := int(fixed[len(fixed)-1])
	if r.port == 0 || ciphers > len(rest) || len(rest)-ciphers > maxProofs {
		return request{}, errMalformed
	}
	r.ciphers = rest[:ciphers]
	r.proofs = rest[ciphers:]
	return r, nil
}

func (r *reply) encode() []byte {
	b := append([]byte(magic), byte(r.status))
	b = binary.BigEndian.AppendUint16(b, r.sourcePort)
	choice := byte(r.cipher)
	if r.status == statusOK {
		choice |= endMarks
	}
	if r.hasReceipts {
		choice |= withReceipts
	}
	if r.isBlind {
		choice |= blindServer
	}
	b = append(b, choice)
	return append(b, r.proofs...)
}

// parseReply returns a reply that refers to b.
func parseReply(b []byte) (reply, error) {
	if len(b) < replySize || len(b) > replySize+maxProofs || string(b[:len(magic)]) != magic {
		return reply{}, errMalformed
	}
	b = b[len(magic):]
	return reply{
		status:      status(b[0]),
		sourcePort:  binary.BigEndian.Uint16(b[1:]),
		cipher:      record.Cipher(b[3] &^ (endMarks | withReceipts | blindServer)),
		hasReceipts: b[3]&withReceipts != 0,
		isBlind:     b[3]&blindServer != 0,
		proofs:      b[4:],
	}, nil
}

func writeFrame(w io.Writer, body []byte) error {
	_, err := w.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(body))), body...))
	return err
}

// readFrame reads nothing beyond the frame, because the application's data follows the last one.
func readFrame(r io.Reader) ([]byte, error) {
	var header [2]byte
	if _, err := io.ReadFull(r, header[:]); err != nil {
		return nil, err
	}
	size := binary.BigEndian.Uint16(header[:])
	if size > maxFrame {
		return nil, fmt.Errorf("%w: frame of %d bytes, limit %d", errMalformed, size, maxFrame)
	}
	body := make([]byte, size)
	_, err := io.ReadFull(r, body)
	return body, err
}
