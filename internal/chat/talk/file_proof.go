package talk

import (
	"context"
	"crypto/sha256"
	"errors"
	"hash"
	"slices"

	"github.com/zyremesh/go-zyre/internal/chat/model"
)

// Anybody can name any digest, so a message from another chat is Unproven until its file has been downloaded for its
// audience. If one author has signed all messages with a file, one proven message in a room proves the others.

// prove reports whether a download shows that m has shared its file, and if so, clears Unproven. If several authors
// name the file to several audiences, only the author of m can show that: others may serve it for another message.
func (c *Chat) prove(m Message, isFromAuthor bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	entries := c.history.WithFile(m.File.SHA256)
	isSame := func(e *entry) bool { return e.ShownID().String() == m.ID }
	hasOtherKey := func(e *entry) bool {
		return len(e.Signer) == 0 || !slices.Equal(e.Signer, entries[0].Signer) || !e.HasValidSignature()
	}
	hasOneAuthor := slices.ContainsFunc(entries, isSame) && !slices.ContainsFunc(entries, hasOtherKey)
	isForOthers := func(e *entry) bool { return e.Withheld || e.Room != m.Room || (e.Room == Whispers && !isSame(e)) }
	isProof := m.Earlier == "" && (hasOneAuthor || (isFromAuthor && !m.PassedOn) || !slices.ContainsFunc(entries, isForOthers))
	for _, e := range entries {
		if isProof && e.Unproven && (hasOneAuthor || !isForOthers(e)) {
			e.Unproven = false
			c.history.Update(e)
		}
	}
	return isProof
}

// A proof is the download of a stored file from the author of a message. Its content is only hashed.
type proof struct {
	sum  hash.Hash
	have int64
}

// seekProof proves a message whose file is stored, if that is possible now.
func (k *keeper) seekProof(ctx context.Context, e *entry) error {
	c := k.chat
	c.mu.Lock()
	isUnproven := e.Unproven
	entries := slices.Clone(c.history.WithFile(e.File.SHA256))
	hasProven := slices.ContainsFunc(entries, func(other *entry) bool { return !other.Unproven && other.Room != Whispers })
	canAsk := isUnproven && e.FromAuthor && c.peers[e.From.Node] != nil && c.granting(entries)[e]
	m := c.host.view(e)
	c.mu.Unlock()
	if !isUnproven || !c.files.Has(ctx, m.File) {
		return nil
	}
	hasOtherAuthor := func(other *entry) bool { return k.author(other) != k.author(e) || k.author(other) == forger }
	if hasProven && !slices.ContainsFunc(entries, hasOtherAuthor) && c.prove(m, false) {
		return nil // its author has shared the file before
	}
	if !canAsk {
		return nil
	}
	if k.proofs[e] == nil {
		k.proofs[e] = &proof{sum: sha256.New()}
	}
	err := c.resumeProof(ctx, m, k.proofs[e])
	if !errors.Is(err, ErrInterrupted) {
		delete(k.proofs, e)
	}
	return err
}

// VerifyOffer checks that the chat may serve a file that it already had to the room of m. Unless it does so already,
// the sender must prove that it has the content.
func (c *Chat) VerifyOffer(ctx context.Context, m Message) error {
	isServed := func(e *entry) bool { return e.Room == m.Room && !e.Withheld }
	if m.From.Node == c.node.ID() || len(c.savedFiles(m.File.SHA256, isServed)) > 0 {
		return nil
	}
	return c.resumeProof(ctx, m, &proof{sum: sha256.New()})
}

// resumeProof downloads the rest of a proof, and calls prove if its digest matches.
func (c *Chat) resumeProof(ctx context.Context, m Message, p *proof) error {
	for piece, err := range c.requestFile(ctx, m.From.Node, fileRequest{SHA256: m.File.SHA256, Offset: p.have}) {
		if err != nil && !isRefusal(err) {
			return ErrInterrupted
		}
		p.have += int64(len(piece))
		if p.have > m.File.Size {
			break
		}
		p.sum.Write(piece)
	}
	if model.HexSum(p.sum) != m.File.SHA256 {
		return ErrUnavailable
	}
	c.prove(m, true)
	return nil
}
