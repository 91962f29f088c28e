package postgres

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// commitGrace is how long a commit may continue after its context is done.
const commitGrace = 2 * time.Second

// selectStored looks for a record written by a given transaction. The transaction's status is not
// reliable, because the server may reuse its ID after a crash.
const selectStored = "SELECT EXISTS (SELECT 1 FROM records WHERE filed = $1 AND xmin::text::bigint = $2::bigint % 4294967296)"

// inDoubt is a batch whose commit got no reply, so it may or may not be stored.
type inDoubt struct {
	transaction int64
	records     []recordKey
}

// recordKey identifies a record.
type recordKey struct {
	node                zre.ID
	run, time, received int64
	seq                 uint64
	text                string
}

func keysOf(records []zrelog.Record) []recordKey {
	keys := make([]recordKey, len(records))
	for i := range records {
		r := &records[i]
		keys[i] = recordKey{node: r.Node, run: r.Run, time: r.Time, received: r.Received, seq: r.Seq, text: strings.Clone(r.Text)}
	}
	return keys
}

// commit commits the transaction that stores records. If that fails, it sets s.inDoubt.
func (s *Store) commit(ctx context.Context, tx pgx.Tx, records []zrelog.Record) error {
	var transaction int64
	if err := tx.QueryRow(ctx, "SELECT txid_current()").Scan(&transaction); err != nil {
		return err
	}
	// The result of a canceled commit is unknown, so only a slow one is canceled.
	late, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(commitGrace, cancel) })()
	err := tx.Commit(late)
	if err != nil {
		s.inDoubt = &inDoubt{transaction: transaction, records: keysOf(records)}
	}
	return err
}

// storedBefore reports whether the last, failed Append did in fact store these records.
func (s *Store) storedBefore(ctx context.Context, records []zrelog.Record) (bool, error) {
	if s.inDoubt == nil || !slices.Equal(s.inDoubt.records, keysOf(records)) {
		s.inDoubt = nil
		return false, nil
	}
	var stored bool
	// The lock waits until the transaction in doubt has ended.
	err := s.exclusively(ctx, func(tx pgx.Tx) error {
		return tx.QueryRow(ctx, selectStored, store.Filed(&records[0]), s.inDoubt.transaction).Scan(&stored)
	})
	if err == nil {
		s.inDoubt = nil
	}
	return stored && err == nil, err
}
