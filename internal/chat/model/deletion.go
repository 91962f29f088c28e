package model

import (
	"crypto/ed25519"
	"slices"
)

// IsDeletion reports whether the record deletes a message.
func (r *Record) IsDeletion() bool { return r.Deletes != Digest{} }

// DeletionID returns the ID of a key's deletion of a message. Only the deletion by the message's own signer
// is ever looked up, so that of another key has no effect.
func DeletionID(signer []byte, message Digest) Digest {
	return HashOf([]string{"deletion", string(signer), string(message[:])})
}

// deletionStatement returns the bytes that a deletion's signature covers. They are longer than an ID, so the
// signature of a message is never valid for them.
func (r *Record) deletionStatement() []byte {
	fields := r.contentDigest()
	return slices.Concat([]byte("zyre-chat deletion\x00"), r.Deletes[:], fields[:])
}

// isValidDeletion reports whether a deletion has no content and a correct signature.
func (r *Record) isValidDeletion() bool {
	isEmpty := r.Text == "" && r.File == File{}
	return isEmpty && len(r.Signer) == ed25519.PublicKeySize && ed25519.Verify(r.Signer, r.deletionStatement(), r.Signature)
}
