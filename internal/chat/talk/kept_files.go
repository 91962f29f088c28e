package talk

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

// The sender of a room's attachment may erase it after 30 days, so a chat that keeps its message for longer downloads
// it meanwhile. Other chats with a state directory download only small files, so that those outlive their sender's
// session. These downloads stay within a retention.FileBudget, run one at a time, and evict nothing.

// keptFilesTurn is how long one author's files are downloaded before it is the next author's turn. An incomplete
// download resumes in the next turn.
const keptFilesTurn = 30 * time.Second

// fetchesFiles reports whether the chat downloads any files of rooms automatically. The caller must hold mu.
func (c *Chat) fetchesFiles() bool {
	return c.history.Archives() || (c.historyDir() != "" && !c.hasInbox)
}

// isSmallFileDue reports whether a chat that does not keep a message should download its file now. Every chat
// does this, so each asks the room only once for a file whose sender is offline. The caller must hold mu.
func (c *Chat) isSmallFileDue(e *entry) bool {
	if !c.fetchesFiles() || !e.IsShared() || e.IsArchived() || e.File.Size > retention.MaxSmallFile {
		return false
	}
	return c.peers[e.From.Node] != nil || (e.FetchRound == 0 && c.hasChatIn(e.Room))
}

// expectKeptFile prepares a new message from another chat. Its file counts as Unopened even if it is stored already,
// or reposting a file would take it out of the budget. The caller must hold mu.
func (c *Chat) expectKeptFile(e *entry) {
	e.Unopened = e.File != File{}
	isProof := func(other *entry) bool { return other.Room == e.Room && !other.Unproven && !other.Withheld }
	e.Unproven = e.Unopened && !e.Outgoing && !slices.ContainsFunc(c.history.WithFile(e.File.SHA256), isProof)
	if !e.Unopened || !e.IsShared() {
		return
	}
	e.IsAwaited = !e.Outgoing && c.fetchesFiles()
	if e.File.Size > retention.MaxFetchedFile && c.history.Archives() {
		c.markNotKept(e, true) // before the message is shown
	}
	if c.onNewFile != nil {
		c.onNewFile(e.QuotaKey())
	}
	c.keptFilesDue.raise()
}

// retryKeptFiles starts a new round, in which failed downloads are attempted again. The caller must hold mu.
func (c *Chat) retryKeptFiles() {
	c.fetchRound++
	c.keptFilesDue.raise()
}

// keepOpened makes an attachment that the host has opened one of the host's own downloads.
func (c *Chat) keepOpened(id string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.host.entry(id)
	if e == nil {
		return
	}
	if e.Unopened {
		e.Unopened = false
		c.history.Update(e)
	}
	c.markNotKept(e, false)
}

// markNotKept sets Message.NotKept. The caller must hold mu.
func (c *Chat) markNotKept(e *entry, isNotKept bool) {
	if e.NotKept == isNotKept {
		return
	}
	e.NotKept = isNotKept
	c.history.Update(e)
	c.emit(Event{Kind: Merged, Room: e.Room})
	if isNotKept {
		c.noticeOnce("", "Some attachments are marked as not kept: download those that you need while somebody still has them. This chat "+
			"automatically keeps a room's files of up to %s each and %s per author, if it has the space and gets them within %d days.",
			usertext.Size(retention.MaxFetchedFile), usertext.Size(retention.MaxFetchedPerAuthor), retention.Days)
	}
}

// keptFilesLoop downloads the attachments of kept messages and proves stored ones, until the chat closes.
func (c *Chat) keptFilesLoop() {
	k := keeper{chat: c, authors: map[*entry]string{}, proofs: map[*entry]*proof{}}
	var isSlow map[string]bool
	for c.keptFilesDue.wait(c.ctx) {
		isSlow = k.fetchAll(isSlow)
		c.pause(retryDelay) // a flood of attachments must not cause one pass each
	}
}

// A keeper is the state of keptFilesLoop.
type keeper struct {
	chat    *Chat
	round   int
	budget  retention.FileBudget
	authors map[*entry]string // caches author
	proofs  map[*entry]*proof // the interrupted ones
}

// forger is the author of all messages with a wrong signature.
const forger = "forger"

// author returns whose quota a message uses. A forgery must not use that of the key that it names.
func (k *keeper) author(e *entry) string {
	if k.authors[e] == "" {
		k.authors[e] = e.QuotaKey()
		if len(e.Signer) > 0 && !e.HasValidSignature() {
			k.authors[e] = forger
		}
	}
	return k.authors[e]
}

// plan charges the stored files to a new budget, and returns the messages whose files are missing or
// unconfirmed, by their claimed author.
func (k *keeper) plan() map[string][]*entry {
	contents := k.chat.files.Contents()
	ranks := k.chat.fileRanks()
	unopened, missing := k.survey(contents)
	k.budget = retention.FileBudget{}
	for _, e := range unopened {
		if sum := e.File.SHA256; contents[sum].Bytes > 0 && ranks[sum] <= retention.Fetched {
			k.budget.Charge(k.author(e), contents[sum].Bytes) // not the size that the message claims
			delete(contents, sum)                             // each file counts once
		}
	}
	queues := map[string][]*entry{}
	for _, e := range missing {
		queues[e.QuotaKey()] = append(queues[e.QuotaKey()], e)
	}
	return queues
}

// survey updates the marks that need no download. It returns the unopened attachments, and the missing ones that
// this round has not attempted yet, in the order in which to attempt them.
func (k *keeper) survey(contents map[string]attachments.Usage) (unopened, missing []*entry) {
	c := k.chat
	c.mu.Lock()
	defer c.mu.Unlock()
	k.round = c.fetchRound
	maps.DeleteFunc(k.authors, func(e *entry, _ string) bool { return !c.history.Holds(e) })
	maps.DeleteFunc(k.proofs, func(e *entry, _ *proof) bool { return !c.history.Holds(e) })
	policy := c.history.Policy()
	readers := c.readers()
	for _, e := range c.history.Attachments() {
		if e.Unopened {
			unopened = append(unopened, e)
		}
		isStored := contents[e.File.SHA256].IsComplete
		isKept := policy.Archives() && policy.Keeps(c.history.Item(e, policy, readers))
		if isKept && (isStored || e.IsArchived()) {
			c.markNotKept(e, !isStored)
		}
		var isDue bool
		switch {
		case e.Outgoing, !slices.Contains(c.joined, e.Room), e.FetchRound == k.round:
		case isStored:
			isDue = e.IsAwaited || e.Unproven
		case isKept:
			isDue = !e.IsArchived()
		default:
			isDue = c.isSmallFileDue(e)
		}
		if isDue {
			missing = append(missing, e)
		}
	}
	slices.SortFunc(missing, func(a, b *entry) int { return cmp.Or(cmp.Compare(a.FetchRound, b.FetchRound), a.Compare(b)) })
	return unopened, missing
}

// fetchAll gives each author a turn, and returns those who have not finished. In the next pass they come last, and
// yield to a new file from anybody else, whose sender may be about to exit.
func (k *keeper) fetchAll(wasSlow map[string]bool) (isSlow map[string]bool) {
	c := k.chat
	yielding, yield := context.WithCancel(c.ctx)
	defer yield()
	c.mu.Lock()
	c.onNewFile = func(author string) {
		if !wasSlow[author] {
			yield()
		}
	}
	c.mu.Unlock()
	isSlow = map[string]bool{}
	queues := k.plan()
	for author, queue := range queues {
		if !wasSlow[author] {
			isSlow[author] = !k.fetchQueue(c.ctx, queue)
		}
	}
	for author, queue := range queues {
		if wasSlow[author] {
			isSlow[author] = !k.fetchQueue(yielding, queue)
		}
	}
	return isSlow
}

// fetchQueue downloads the files of one author for one turn.
func (k *keeper) fetchQueue(ctx context.Context, queue []*entry) (isFinished bool) {
	c := k.chat
	ctx, cancel := context.WithTimeout(ctx, keptFilesTurn)
	defer cancel()
	for _, e := range queue {
		var err error
		if !c.files.Has(ctx, e.File) {
			err = k.fetch(ctx, e)
		}
		if err == nil {
			err = k.seekProof(ctx, e)
		}
		if err == nil {
			c.confirmCopy(ctx, e)
		}
		if ctx.Err() != nil {
			c.keptFilesDue.raise()
			return false
		}
		isRefused := errors.Is(err, ErrNoSpace) || errors.Is(err, ErrTooLarge)
		c.mu.Lock()
		if c.history.Holds(e) && c.history.Archives() {
			c.markNotKept(e, isRefused)
		}
		e.FetchRound = k.round
		c.mu.Unlock()
		if err != nil && !isRefused {
			c.pause(minSaveInterval) // each attempt asks everybody in the room
		}
	}
	return true
}

// confirmCopy tells the sender of a new message that its file is stored here. The sender may be waiting for that
// before it exits, and sees no download if this chat had the file already. A file that this chat would not serve to
// the room, such as that of a note, is private and does not count as a copy.
func (c *Chat) confirmCopy(ctx context.Context, e *entry) {
	c.mu.Lock()
	sender := c.peers[e.From.Node]
	isAwaited := e.IsAwaited && sender != nil
	e.IsAwaited = false
	m := c.host.view(e)
	c.mu.Unlock()
	if isAwaited && c.mayFetch(sender, m.File.SHA256) && c.files.Has(ctx, m.File) {
		_ = c.Acknowledge(ctx, m) // without it, the sender assumes that it has the only copy
	}
}

// fetch downloads one file. It returns ErrNoSpace if the budget does not allow that.
func (k *keeper) fetch(ctx context.Context, e *entry) error {
	c := k.chat
	capacity, spare := c.files.Space()
	if k.author(e) == forger || !k.budget.Fits(k.author(e), e.File.Size, capacity, spare) {
		return ErrNoSpace
	}
	c.mu.Lock()
	isWanted := c.history.Holds(e) && (c.history.Archives() || e.File.Size <= retention.MaxSmallFile)
	if isWanted && !e.Unopened { // the file was evicted, or the message was stored without this mark
		e.Unopened = true
		c.history.Update(e)
	}
	d := newDownload(c.host.view(e))
	c.mu.Unlock()
	if !isWanted {
		return nil
	}
	d.IsPrefetch = true
	_, err := c.ensureStored(ctx, d)
	if err == nil || c.files.HasPart(&d.Download) {
		k.budget.Charge(k.author(e), e.File.Size)
	}
	return err
}
