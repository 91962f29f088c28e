package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
)

// A blockSource provides the blocks of a scan whose summaries allow a match.
type blockSource struct {
	v    view
	c    *criteria
	need block.Need
	load *sql.Stmt

	list   *sql.Rows // nil until it is needed
	listed int
	// skipsSummaries is true after SQLite has rejected a page of some block. The index alone still lists the others.
	skipsSummaries bool

	next          *part // nil if it has been read
	shapes, words sql.RawBytes
}

// loadBlock selects the columns for scanBlock.
const loadBlock = "SELECT records, size, checksum, data FROM blocks WHERE id = ?"

// scanBlock completes b. If SQLite cannot read the block's pages, it leaves b without data.
func scanBlock(row *sql.Row, b *block.Block) error {
	var records, size, checksum lenientNumber
	err := row.Scan(&records, &size, &checksum, (*ownedBlob)(&b.Data))
	if sqlitefile.Code(err) == sqlitefile.Corrupt || errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	b.Records = int64(records)
	b.Size = int64(size)
	b.Checksum = uint32(checksum)
	return err
}

// lenientNumber scans a number, or zero if damage has changed the type of the column.
type lenientNumber int64

func (n *lenientNumber) Scan(value any) error {
	number, _ := value.(int64)
	*n = lenientNumber(number)
	return nil
}

// ownedBlob scans a BLOB without a further copy. The driver allocates each one.
type ownedBlob []byte

func (b *ownedBlob) Scan(value any) error {
	*b, _ = value.([]byte)
	return nil
}

func newBlockSource(ctx context.Context, v view, c *criteria) (*blockSource, error) {
	load, err := v.PrepareContext(ctx, loadBlock)
	return &blockSource{v: v, c: c, need: block.NeedOf(c.search), load: load, skipsSummaries: len(c.broken) > 0}, err
}

func (s *blockSource) start(ctx context.Context) (at int64, ok bool, err error) {
	if s.next == nil {
		ok, err = s.advance(ctx)
		if sqlitefile.Code(err) == sqlitefile.Corrupt && !s.skipsSummaries {
			s.skipsSummaries = true
			s.list = nil // The error has closed it.
			ok, err = s.advance(ctx)
		}
		if !ok {
			return 0, false, err
		}
	}
	if s.c.isOldestFirst {
		return s.next.Oldest, true, nil
	}
	return s.next.Newest, true, nil
}

func (s *blockSource) advance(ctx context.Context) (ok bool, err error) {
	if s.list == nil {
		first, last := s.c.micros()
		s.list, err = s.v.QueryContext(ctx, s.listBlocks(), first, last, s.c.kinds(), s.listed)
		if err != nil {
			return false, err
		}
	}
	if !s.list.Next() {
		return false, s.list.Err()
	}
	s.listed++
	s.next = new(part)
	err = s.list.Scan(&s.next.id, &s.next.Kind, &s.next.Oldest, &s.next.Newest, &s.shapes, &s.words)
	return err == nil, err
}

// listBlocks returns the query for advance. It reads only the summaries that can rule out a block.
func (s *blockSource) listBlocks() string {
	shapes, words, start := "NULL", "NULL", "newest"
	if s.c.testsShapes() && !s.skipsSummaries {
		shapes = "shapes"
	}
	if len(s.need) > 0 && !s.skipsSummaries {
		words = "words"
	}
	if s.c.isOldestFirst {
		start = "oldest"
	}
	return fmt.Sprintf("SELECT id, kind, oldest, newest, %s, %s FROM blocks INDEXED BY blocks_%s "+
		"WHERE newest >= ? AND oldest <= ? AND (1 << kind) & ? ORDER BY %[3]s %s LIMIT -1 OFFSET ?", shapes, words, start, s.c.direction())
}

func (s *blockSource) read(ctx context.Context) (*part, error) {
	p := s.next
	s.next = nil
	if !block.MayHaveShape(s.shapes, s.c.acceptsShape) || !s.need.IsMetBy(s.words) {
		return nil, nil
	}
	if s.c.broken[p.id] {
		return p, nil
	}
	// Watching the context would cost more than reading a small block.
	err := scanBlock(s.load.QueryRowContext(context.WithoutCancel(ctx), p.id), &p.Block)
	if err == nil && p.Data == nil && s.c.broken != nil {
		s.c.broken[p.id] = true
	}
	return p, err
}

func (s *blockSource) close() {
	if s.list != nil {
		_ = s.list.Close() // It has only read.
	}
	_ = s.load.Close() // It has only read.
}
