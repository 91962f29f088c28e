package record

import "bytes"

// NewPlainSession returns a session for a stream without security. Its records have the usual
// format, but the payload is not encrypted and the tag is zero. They only give the stream an end
// record, so that the receiver can tell its end from a failure.
func NewPlainSession() *Session {
	s := &Session{isPlain: true}
	s.send.aead = plainAEAD{}
	s.receive.aead = plainAEAD{}
	return s
}

// plainAEAD implements cipher.AEAD without protecting anything.
type plainAEAD struct{}

var zeroTag [tagSize]byte

func (plainAEAD) NonceSize() int { return nonceSize }
func (plainAEAD) Overhead() int  { return tagSize }

func (plainAEAD) Seal(dst, _, payload, _ []byte) []byte {
	return append(append(dst, payload...), zeroTag[:]...)
}

func (plainAEAD) Open(dst, _, sealed, _ []byte) ([]byte, error) {
	payload, ok := bytes.CutSuffix(sealed, zeroTag[:])
	if !ok {
		return nil, ErrInvalid
	}
	return append(dst, payload...), nil
}
