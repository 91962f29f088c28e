package logfile

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

const (
	// holdTime is the longest time for which a STATUS record stays in memory.
	holdTime = 5 * time.Minute
	// maxHeld limits the encoded size of the records in memory, in bytes.
	maxHeld = 1 << 20
)

// holdingStore reduces disk writes by batching STATUS records. An idle mesh reports nothing else,
// and a transaction writes about ten pages even for one record. The records stay in memory until
// another kind of record arrives, a reader queries them, or holdTime has passed. If the collector
// is killed, nodes send them again.
type holdingStore struct {
	store.Store
	path string
	log  *slog.Logger
	// awake is called whenever records are batched, to leave a sign of life for the next collector,
	// which will not find them in the log.
	awake func()

	mu      sync.Mutex
	held    []zrelog.Record
	bytes   int         // encoded size of the held records
	timer   *time.Timer // runs while records are held
	file    os.FileInfo // the file at path after the last write; nil if that failed
	encoder zrelog.Encoder
	frame   []byte
}

func newHoldingStore(s store.Store, path string, awake func(), log *slog.Logger) *holdingStore {
	h := &holdingStore{Store: s, path: path, awake: awake, log: log}
	h.timer = time.AfterFunc(holdTime, h.release)
	h.timer.Stop()
	return h
}

// Append batches the records if possible. Otherwise it flushes the batch, followed by the records.
func (h *holdingStore) Append(ctx context.Context, records []zrelog.Record) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	bytes, ok := h.mayHold(records)
	if !ok {
		return h.write(ctx, records)
	}
	if len(h.held) == 0 {
		h.timer.Reset(holdTime)
	}
	h.held = append(h.held, records...)
	h.bytes += bytes
	h.awake()
	return nil
}

// mayHold reports whether records can be batched, and returns their size. They cannot after an
// error, which must reach the collector, or if the file was moved, which only a write detects.
func (h *holdingStore) mayHold(records []zrelog.Record) (bytes int, ok bool) {
	for i := range records {
		r := &records[i]
		if r.Event != zrelog.Status || r.Node.IsZero() {
			return 0, false
		}
		h.frame = h.encoder.Append(h.frame[:0], r)
		bytes += len(h.frame)
	}
	file, err := os.Stat(h.path)
	return bytes, err == nil && h.file != nil && os.SameFile(file, h.file) && h.bytes+bytes <= maxHeld
}

// write stores the held records and more. The caller must hold mu.
func (h *holdingStore) write(ctx context.Context, more []zrelog.Record) error {
	if len(h.held) > 0 {
		more = slices.Concat(h.held, more)
	}
	if len(more) == 0 {
		return nil
	}
	if err := h.Store.Append(ctx, more); err != nil {
		h.file = nil
		return err
	}
	h.held = nil
	h.bytes = 0
	h.timer.Stop()
	h.file, _ = os.Stat(h.path) // If the file is missing, the next records are not batched.
	return nil
}

// release flushes the batch. On error the records are kept, and the next Append retries.
func (h *holdingStore) release() {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.write(context.Background(), nil); err != nil {
		h.log.Warn("cannot store status records yet", "records", len(h.held), "err", err)
	}
}

// Last includes the held records without storing them, as the live page calls it often.
func (h *holdingStore) Last(ctx context.Context, node zre.ID, run int64) (uint64, error) {
	var held uint64
	h.mu.Lock()
	for i := range h.held {
		if r := &h.held[i]; r.Node == node && r.Run == run {
			held = max(held, r.Seq)
		}
	}
	h.mu.Unlock()
	stored, err := h.Store.Last(ctx, node, run)
	return max(held, stored), err
}

func (h *holdingStore) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	if len(f.Events) == 0 || slices.Contains(f.Events, zrelog.Status) {
		h.release()
	}
	return h.Store.Query(ctx, f)
}

func (h *holdingStore) Nodes(ctx context.Context) ([]store.Node, error) {
	h.release()
	return h.Store.Nodes(ctx)
}

func (h *holdingStore) Stats(ctx context.Context) (store.Stats, error) {
	h.release()
	return h.Store.Stats(ctx)
}

func (h *holdingStore) Totals(ctx context.Context) (store.Stats, error) {
	h.release()
	return store.Totals(ctx, h.Store)
}

func (h *holdingStore) Snapshot(ctx context.Context, at time.Time) (store.Snapshot, error) {
	h.release()
	return h.Store.Snapshot(ctx, at)
}

func (h *holdingStore) Counts(ctx context.Context, since, until time.Time, steps int) ([]store.Bin, error) {
	h.release()
	return h.Store.Counts(ctx, since, until, steps)
}

// Close stores the held records and closes the store.
func (h *holdingStore) Close() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	err := h.write(context.Background(), nil)
	h.held = nil
	h.file = nil
	h.timer.Stop()
	return errors.Join(err, h.Store.Close())
}
