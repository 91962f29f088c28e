package talk

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/chat/retention"
)

const (
	// minSaveInterval is the minimum interval between background writes, which batches them during a flood.
	minSaveInterval = 100 * time.Millisecond
	// saveRetry is the delay before a failed write is retried.
	saveRetry = 10 * time.Second
)

// saveLoop saves changes and deletes expired data until the chat closes.
func (c *Chat) saveLoop() {
	delay := c.cleanupDelay()
	tidy := time.NewTicker(delay)
	defer tidy.Stop()
	c.cleanUpFiles()
	for {
		if next := c.cleanupDelay(); next != delay {
			delay = next
			tidy.Reset(delay)
		}
		select {
		case <-c.ctx.Done():
			return
		case <-tidy.C:
			c.mu.Lock()
			c.cleanUp()
			c.mu.Unlock()
			c.cleanUpFiles()
		case <-c.saveDue:
			c.warnOfFullStore()
			if c.Save() != nil {
				c.pause(saveRetry)
				c.saveDue.raise()
			}
			c.pause(minSaveInterval)
		}
	}
}

// cleanupDelay returns the time until the next cleanUp.
func (c *Chat) cleanupDelay() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.history.CleanupDelay()
}

// cleanUp removes expired messages, contacts and guests. The caller must hold mu.
func (c *Chat) cleanUp() {
	c.forgetAbsent()
	c.apply(c.history.CleanUp(c.readers()))
	c.retryKeptFiles()
}

// forgetAbsent removes the contacts and guests who have been offline for too long. The caller must hold mu.
func (c *Chat) forgetAbsent() {
	if c.people.ForgetAbsent(retention.Window) {
		c.profileChanged()
	}
	policy := c.history.Policy()
	ownsKept := c.history.GuestsWithKept(c.readers())
	for id, s := range c.guests {
		if len(s.watchers) == 0 && !policy.Remembers(s.lastSeen, ownsKept[id]) {
			c.dismiss(s)
		}
	}
}

func (c *Chat) cleanUpFiles() {
	c.files.Prune()
	c.warnOfFullStore()
}

// Save writes all pending changes to disk. It notifies the user when saving starts to fail, and when it
// recovers.
func (c *Chat) Save() error {
	st := c.state
	if st == nil {
		c.files.EraseDropped()
		return nil
	}
	st.saving.Lock()
	defer st.saving.Unlock()
	c.files.EraseDropped() // under the lock, so that Delete also waits for a save that has begun to erase its file
	c.mu.Lock()
	hasErased := c.history.BeginErase(c.ctx.Err() != nil)
	c.mu.Unlock()
	// The letters go first: after a crash, a letter without its entry would still be delivered.
	eraseErr := c.eraseLetters()
	if hasErased {
		copiesErr := c.history.RemoveDamagedCopies(boxFile)
		eraseErr = cmp.Or(eraseErr, copiesErr)
	}
	profileText, changes := c.takeChanges()
	var profileErr error
	if profileText != nil {
		profileErr = disk.SaveBytes(filepath.Join(st.dir, profileFile), 0o600, profileText)
	}
	historyErr := c.history.Write(&c.mu, changes)

	c.mu.Lock()
	defer c.mu.Unlock()
	st.profileDirty = st.profileDirty || profileErr != nil
	if hasErased && eraseErr != nil {
		c.history.RetryErase()
	}
	err := cmp.Or(historyErr, profileErr, eraseErr)
	switch {
	case err != nil && !st.failing:
		cause, _, _ := strings.Cut(err.Error(), "\n") // writing and flushing fail with the same error
		c.notice("Cannot save the chat: %s. %s", cause, UnsavedWarning)
		c.emit(Event{Kind: PeopleChanged})
	case err == nil && st.failing:
		c.notice("Saving works again, and everything has been saved.")
		c.emit(Event{Kind: PeopleChanged})
	}
	st.failing = err != nil
	return err
}

// eraseLetters erases the letters of deleted whispers. The caller must hold state.saving.
func (c *Chat) eraseLetters() error {
	hasErased, err := c.outbox.EraseLetters(context.WithoutCancel(c.ctx), &c.mu)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.state.profileDirty = c.state.profileDirty || hasErased
	return err
}

// UnsavedWarning explains IsUnsaved to the user.
const UnsavedWarning = "New messages are only in memory, and may be lost if this chat stops before it can write to its disk again."

// IsUnsaved reports whether the last attempt to save has failed, for example because the disk is full.
func (c *Chat) IsUnsaved() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state != nil && c.state.failing
}

// takeChanges returns the data that Save must write.
func (c *Chat) takeChanges() (profileText []byte, changes history.Changes) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state.profileDirty {
		profileText = c.currentProfile()
		c.state.profileDirty = false
	}
	return profileText, c.history.TakeChanges()
}
