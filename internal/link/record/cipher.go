package record

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"runtime"

	"golang.org/x/crypto/chacha20poly1305"
	"golang.org/x/sys/cpu"
)

// Property is the name of the handshake property that carries the client's offer and the
// server's choice. Its value has one byte for each Cipher.
const Property = "X-ZYRE-RECORDS"

// Cipher identifies an AEAD in the handshake.
type Cipher byte

// The ciphers that every implementation of the record layer supports.
const (
	AES256GCM        Cipher = 1
	ChaCha20Poly1305 Cipher = 2
)

// String returns the name of the cipher, which is also an input of the key derivation.
func (c Cipher) String() string {
	switch c {
	case AES256GCM:
		return "aes-256-gcm"
	case ChaCha20Poly1305:
		return "chacha20-poly1305"
	}
	return "unknown"
}

// newAEAD returns the cipher with a key of keySize bytes.
func (c Cipher) newAEAD(key []byte) (cipher.AEAD, error) {
	if c == ChaCha20Poly1305 {
		return chacha20poly1305.New(key)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// Offer lists ciphers, the preferred one first. It is the value of Property in INITIATE.
type Offer []byte

// LocalOffer returns the ciphers in the order of their speed on this CPU.
func LocalOffer() Offer {
	if acceleratesAES() {
		return Offer{byte(AES256GCM), byte(ChaCha20Poly1305)}
	}
	return Offer{byte(ChaCha20Poly1305), byte(AES256GCM)}
}

// Contains reports whether c is in the offer.
func (o Offer) Contains(c Cipher) bool { return bytes.IndexByte(o, byte(c)) >= 0 }

// Choose returns the cipher for a server with offer o. It reports false if the client supports
// none of them. AES without hardware support is slow and not constant-time, so ChaCha20-Poly1305
// wins if either end prefers it.
func (o Offer) Choose(client Offer) (Cipher, bool) {
	if len(o) > 0 && Cipher(o[0]) == ChaCha20Poly1305 && client.Contains(ChaCha20Poly1305) {
		return ChaCha20Poly1305, true
	}
	for _, c := range client {
		if o.Contains(Cipher(c)) {
			return Cipher(c), true
		}
	}
	return 0, false
}

// acceleratesAES reports whether the standard library uses CPU instructions for AES-GCM. On 32-bit
// architectures it never does. GODEBUG=cpu.aes=off turns them off.
func acceleratesAES() bool {
	switch runtime.GOARCH {
	case "amd64":
		return cpu.X86.HasAES && cpu.X86.HasPCLMULQDQ && cpu.X86.HasSSE41 && cpu.X86.HasSSSE3
	case "arm64":
		return cpu.ARM64.HasAES && cpu.ARM64.HasPMULL
	case "s390x":
		return cpu.S390X.HasAES && cpu.S390X.HasAESCTR && cpu.S390X.HasGHASH
	case "ppc64", "ppc64le":
		return true
	}
	return false
}
