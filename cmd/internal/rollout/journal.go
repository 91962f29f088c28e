package rollout

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/treeentry"
)

// The files of a receiver in its inbox. The number is the version of the format. Peers cannot
// overwrite them, because their names begin with a dot.
const (
	// JournalName stores the results of the command.
	JournalName = formats.Results
	// RecordsName stores the publications that were accepted.
	RecordsName = formats.Publications
)

// restore opens the files of the receiver, and restores the engine from them.
func (r *Receiver) restore() (err error) {
	r.records, err = appendfile.Open[engine.Record](r.inbox.Dir(), RecordsName, nil)
	if err != nil {
		return err
	}
	r.records.Damage().Report(r.log, "files published with --stay may report conflicts until they are published again")
	var delivered []engine.Delivery
	for _, receipt := range r.inbox.Receipts() {
		delivered = append(delivered, deliveryOf(receipt))
	}
	r.apply(func() { r.engine.RestoreRecords(delivered, r.records.All()) })
	if r.command != nil {
		err = r.restoreJobs(delivered)
	}
	if err == nil && r.versionFile.path != "" {
		trail := &r.versionFile.trail
		var stored string
		r.apply(func() { stored = r.engine.StoredTrail() })
		mayHaveHadOne := stored != "" || r.records.Damage().Bytes > 0
		if json.Unmarshal([]byte(stored), trail) != nil && mayHaveHadOne {
			*trail = engine.Trail{IsLost: true}
			r.log.Warn("the history of running versions is damaged, so a fallback cannot be ruled out; "+
				"update the firmware, or publish it with --reinstall", "file", RecordsName)
		}
		r.observe(trail.Followed(delivered), func() {})
		r.persistOrWarn()
	}
	return err
}

// restoreJobs opens the journal, and queues the commands that have not finished.
func (r *Receiver) restoreJobs(delivered []engine.Delivery) (err error) {
	delivered = slices.DeleteFunc(slices.Clone(delivered), func(d engine.Delivery) bool { return treeentry.IsLinkHex(d.File.SHA256) })
	r.journal, err = appendfile.Open[engine.JournalEntry](r.command.Inbox, JournalName, nil)
	if err != nil {
		return err
	}
	r.finder = fileguard.NewFinder(r.journal.Root())
	r.flush = r.journal.Sync
	damage := r.journal.Damage()
	damage.Report(r.log, "if a file's result was lost, its command will not run until the file is published again")
	for _, entry := range r.engine.Baseline(delivered, r.journal.All(), damage.Bytes > 0) {
		// These errors are fatal: without a baseline, the command would run for every old file.
		if entry.Path == engine.BaselinePath {
			err = r.journal.Sync() // a power cut must not keep the marker and lose an entry
		}
		if err == nil {
			err = r.journal.Put(entry)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", JournalName, err)
		}
	}
	r.apply(func() { r.engine.Restore(delivered, r.journal.All()) })
	if r.Queued() > 0 {
		r.resumed = time.Now()
	}
	return nil
}

// persist returns once everything that the engine has decided so far would survive a power cut.
// What cannot be written is tried again by the next call.
func (r *Receiver) persist() error {
	r.writing.Lock()
	defer r.writing.Unlock()
	r.mu.Lock()
	records, entries := r.unsavedRecords.take(), r.unsavedEntries.take()
	r.mu.Unlock()
	err := save(r.records, RecordsName, records, r.records.Sync)
	if err == nil && r.journal != nil {
		err = save(r.journal, JournalName, entries, r.flush)
	}
	if err != nil {
		r.mu.Lock()
		r.unsavedRecords.putBack(records)
		r.unsavedEntries.putBack(entries)
		r.mu.Unlock()
	}
	return err
}

func save[R appendfile.Record](log *appendfile.Log[R], name string, all []R, flush func() error) error {
	for _, record := range all {
		if err := log.Queue(record); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	if err := flush(); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// persistOrWarn is like persist, but only logs an error. The receiver keeps answering publishers.
func (r *Receiver) persistOrWarn() {
	if err := r.persist(); err != nil {
		r.log.Warn("cannot store a result, so the command may run again after a restart", "error", err)
	}
}

func (r *Receiver) closeFiles() (err error) {
	if r.records != nil {
		err = r.records.Close()
	}
	if r.journal != nil {
		r.finder.Close()
		err = errors.Join(err, r.journal.Close())
	}
	return err
}

// unsaved contains the last record of each key that has not been written, so it is no larger than
// the table itself.
type unsaved[R appendfile.Record] struct {
	records []R
	index   map[string]int // position in records, by key
}

func (u *unsaved[R]) add(records []R) {
	for _, record := range records {
		if i, isQueued := u.index[record.Key()]; isQueued {
			u.records[i] = record
			continue
		}
		if u.index == nil {
			u.index = map[string]int{}
		}
		u.index[record.Key()] = len(u.records)
		u.records = append(u.records, record)
	}
}

func (u *unsaved[R]) take() []R {
	records := u.records
	*u = unsaved[R]{}
	return records
}

// putBack undoes take. Records that were added in the meantime are newer, and win.
func (u *unsaved[R]) putBack(records []R) { u.add(append(records, u.take()...)) }

// Record returns the stored record with a path, or a tombstone.
func (r *Receiver) Record(path string) (record engine.Record) {
	r.apply(func() { record = r.engine.Record(path) })
	return record
}
