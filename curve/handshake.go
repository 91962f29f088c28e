package curve

import (
	"encoding/binary"
	"fmt"
)

// The names of the handshake commands. The methods of Client and Server accept and return the command
// body without the name.
const (
	CmdHello    = "HELLO"
	CmdWelcome  = "WELCOME"
	CmdInitiate = "INITIATE"
	CmdReady    = "READY"
)

// StatusRefused is the reason in the ERROR command that a rejected client receives instead of READY. RFC
// 27, "Message Format".
const StatusRefused = "400"

// The sizes of the command bodies without their names, in bytes. For INITIATE and READY, they exclude
// the metadata.
const (
	versionSize = 2
	paddingSize = 72 // makes HELLO at least as long as WELCOME, to prevent amplification
	zerosSize   = 64 // the plaintext in HELLO's box
	cookieSize  = longNonce + keySize + keySize + boxOverhead
	vouchSize   = keySize + keySize + boxOverhead

	helloSize    = versionSize + paddingSize + keySize + shortNonce + zerosSize + boxOverhead
	welcomeSize  = longNonce + keySize + cookieSize + boxOverhead
	initiateSize = cookieSize + shortNonce + keySize + longNonce + vouchSize + boxOverhead
	readySize    = shortNonce + boxOverhead
)

// version is 1.0. RFC 26, "The HELLO Command".
var version = [versionSize]byte{1, 0}

// handshakeErr returns the error for an invalid command from the peer. why must not quote its content.
func handshakeErr(cmd, why string) error {
	return fmt.Errorf("%w: %s: %s", ErrHandshake, cmd, why)
}

const (
	wrongSize     = "wrong size"
	decryptFailed = "cannot be decrypted: wrong key, or forged"
)

// cut removes the first n bytes of b, which must have them, and returns them.
func cut(b *[]byte, n int) []byte {
	head := (*b)[:n:n]
	*b = (*b)[n:]
	return head
}

// cutCounter removes a short nonce from the start of b, and returns it.
func cutCounter(b *[]byte) uint64 { return binary.BigEndian.Uint64(cut(b, shortNonce)) }
