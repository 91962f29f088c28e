package rollout

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/app/rollout/queue"
	"github.com/zyremesh/go-zyre/internal/app/rollout/status"
	"github.com/zyremesh/go-zyre/internal/disk/jsonlog"
)

// JournalName is the file in an inbox that stores the results of its command. The number is the
// version of the format. Peers cannot overwrite it, because its name begins with a dot.
const JournalName = ".results-1"

// openJournal opens the journal of the inbox in dir, and restores the engine's jobs from it.
func (r *Receiver) openJournal(dir string) (err error) {
	r.journal, err = jsonlog.Open(dir, JournalName, withDigest)
	if err != nil {
		return err
	}
	r.flush = r.journal.Sync
	var delivered []queue.Delivery
	for _, receipt := range r.inbox.Receipts() {
		sender := queue.Sender{Name: receipt.Peer, Key: receipt.Key}
		delivered = append(delivered, queue.Delivery{File: status.File(receipt.File), Sender: sender})
	}
	for _, entry := range r.engine.Baseline(delivered, r.journal.All()) {
		// This error is fatal: without a baseline, the command would run for every old file.
		if err := r.store(entry); err != nil {
			return errors.Join(err, r.journal.Close())
		}
	}
	r.apply(func() { r.engine.Restore(delivered, r.journal.All()) })
	return nil
}

// withDigest gives the marker of the baseline, which has no digest, one of zeros. Releases do that
// when they reopen the journal, and the stored bytes should not depend on the release.
func withDigest(entry queue.Entry) queue.Entry {
	entry.SHA256 = cmp.Or(entry.SHA256, filemq.SHA256{}.String())
	return entry
}

func (r *Receiver) store(entry queue.Entry) error {
	if err := r.journal.Put(entry); err != nil {
		return fmt.Errorf("%s: %w", JournalName, err)
	}
	return nil
}

// logJournalError logs err unless it is nil. The receiver carries on, because the disk may be full
// and the next command may be the one that frees it.
func (r *Receiver) logJournalError(err error) {
	if err != nil {
		r.log.Warn("cannot store a result, so the command may run again after a restart", "error", err)
	}
}
