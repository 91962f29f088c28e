package talk

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/zyre"
)

// A whisper carries only the offer of a file. The recipient's chat downloads the file automatically and then
// acknowledges it, so that the sender knows when it is safe to leave.

const (
	// maxPrefetch limits the bytes from one sender that were downloaded automatically and not opened yet.
	maxPrefetch = 256 << 20
	// maxPrefetchTotal is that limit for all senders together. Half of Limits.Inbox applies if that is less.
	maxPrefetchTotal = 2 << 30
	// maxPendingFiles limits the files of one sender that an attempt considers. It prefers the latest.
	maxPendingFiles = MaxBatch
)

// prefetchBackoff is the delay between attempts to download a file automatically.
var prefetchBackoff = backoff.Policy{First: retryDelay, Max: 5 * time.Minute}

// expectFile starts tracking the file of a new whisper between two chats. The caller must hold mu.
func (c *Chat) expectFile(e *entry) {
	e.FilePending = e.File != File{} && e.From.Node != e.To.Node
	if e.FilePending && e.Incoming {
		e.Unopened = true // see expectKeptFile
		e.Unproven = true
		c.fetchWhispered(e.From.Node)
	}
}

// resumeWhispered fetches the files that a peer offered before it connected. The caller must hold mu.
func (c *Chat) resumeWhispered(from zyre.ID) {
	isPending := func(e *entry) bool { return e.FilePending && e.From.Node == from }
	if slices.ContainsFunc(c.room(Whispers).Entries(), isPending) {
		c.fetchWhispered(from)
	}
}

// fetchWhispered starts or wakes the goroutine that receives a peer's pending files. The caller must hold mu.
func (c *Chat) fetchWhispered(from zyre.ID) {
	if wake := c.prefetching[from]; wake != nil {
		wake.raise()
		return
	}
	if p := c.peers[from]; p == nil || !p.isChat || c.ctx.Err() != nil {
		return
	}
	wake := newSignal()
	c.prefetching[from] = wake
	c.running.Go(func() { c.prefetchLoop(from, wake) })
}

func (c *Chat) prefetchLoop(from zyre.ID, wake signal) {
	for pause := prefetchBackoff.First; c.ctx.Err() == nil; pause = prefetchBackoff.Next(pause) {
		pending := c.nextPending(from)
		if len(pending) == 0 {
			return
		}
		for _, e := range pending {
			c.receiveFile(e)
		}
		ctx, cancel := context.WithTimeout(c.ctx, pause)
		if wake.wait(ctx) {
			pause = prefetchBackoff.First
		}
		cancel()
		c.pause(minSaveInterval) // a flood of offers must not cause one pass each
	}
}

// nextPending returns the unacknowledged files of an online peer. If there are none, prefetchLoop must return.
func (c *Chat) nextPending(from zyre.ID) (pending []*entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.peers[from]
	for _, e := range c.room(Whispers).Entries() {
		if p != nil && e.FilePending && e.From.Node == from && c.people.Is(c.authorOf(e), p.Member, p.Key) && e.State != Failed {
			pending = append(pending, e)
		}
	}
	if len(pending) == 0 {
		delete(c.prefetching, from)
	}
	return pending[max(0, len(pending)-maxPendingFiles):]
}

// receiveFile makes one attempt to download and acknowledge a file. After a failure, it remains on offer.
func (c *Chat) receiveFile(e *entry) {
	m, isAllowed := c.chargePrefetch(e)
	d := newDownload(m)
	d.IsPrefetch = true
	var err error
	if isAllowed {
		_, err = c.ensureStored(c.ctx, d)
	}
	isStored := c.files.Has(c.ctx, m.File)
	usesSpace := isStored || c.files.HasPart(&d.Download)
	c.mu.Lock()
	if isStored && e.PrefetchedFor != "" {
		e.Unopened = false // the budget for whispers has paid for it, so it is protected before the sender is told
	}
	needsProof := isStored && e.Unproven && c.granting(c.history.WithFile(e.File.SHA256))[e]
	c.mu.Unlock()
	mustRetry := needsProof && errors.Is(c.VerifyOffer(c.ctx, m), ErrInterrupted)
	isAcknowledged := isStored && !mustRetry && c.Acknowledge(c.ctx, m) == nil
	c.mu.Lock()
	defer c.mu.Unlock()
	e.FilePending = !isAcknowledged
	e.IsCorrupt = e.IsCorrupt || errors.Is(err, attachments.ErrWrongContent)
	if !usesSpace {
		e.PrefetchedFor = ""
	}
	if isStored || e.PrefetchedFor != "" {
		c.history.Update(e)
	}
}

// chargePrefetch charges a file to its sender's budget, and reports whether it fits.
func (c *Chat) chargePrefetch(e *entry) (m Message, fits bool) {
	from := c.budgetOf(e.From.Node)
	sender := model.HashOf([]string{from.Key.String(), from.Node.String()}).String()
	totalLimit := int64(maxPrefetchTotal)
	if inbox := c.files.Limits().Inbox; inbox > 0 {
		totalLimit = min(totalLimit, inbox/2) // leaves space for what the user asks for
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	whispers := c.room(Whispers)
	own, total := e.File.Size, e.File.Size
	for _, other := range whispers.Entries() {
		if other == e || other.PrefetchedFor == "" {
			continue
		}
		total += other.File.Size
		if other.PrefetchedFor == sender {
			own += other.File.Size
		}
	}
	isWanted := whispers.Get(e.ID) == e && !e.IsCorrupt && !e.IsOpened && from != attachments.Budget{}
	if fits = isWanted && own <= maxPrefetch && total <= totalLimit; fits {
		e.PrefetchedFor = sender
	}
	return c.host.view(e), fits
}

// markOpened makes a whispered file an ordinary cached copy, which frees its sender's budget.
func (s *Seat) markOpened(f File) {
	c := s.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, e := range c.room(Whispers).Entries() {
		isTracked := e.FilePending || e.PrefetchedFor != ""
		if isTracked && e.Incoming && e.File == f && s.sees(e) {
			e.PrefetchedFor = ""
			e.IsOpened = true
			c.history.Update(e)
			c.fetchWhispered(e.From.Node)
		}
	}
}
