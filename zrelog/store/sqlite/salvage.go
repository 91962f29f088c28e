package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"maps"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/block"
	"github.com/zyremesh/go-zyre/zrelog/store/internal/tables"
)

// A salvager copies the records of a damaged log to a new one. It needs neither the schema nor the inner pages of a table,
// because it recognizes the rows on each leaf page by the types of their columns. Names are stored in a table and in its
// index, so one copy survives. All other tables are derived from the records.
type salvager struct {
	old     reader
	pages   sqlitefile.Pages
	last    uint32 // the last page
	invalid int    // the number of pages that are obviously damaged
	err     error  // the first failure that is not caused by damage

	nodes   map[int64]zre.ID
	groups  map[int64]string
	sources map[int64]tables.Source
	lasts   map[int64]int64  // the last sequence number of each source
	leaves  map[int64]uint32 // the pages with records, by the ID of their last row

	records []zrelog.Record // not yet stored
	places  []store.Cursor  // one for each of them
	size    int             // their size
	copied  map[kindMinute]int64
	lost    []block.Block
}

type kindMinute struct {
	kind   block.Kind
	minute int64
}

// The types of the first columns of tables.
const (
	nodeTypes   = "nbt"
	sourceTypes = "niti"
	blockTypes  = "niiiiiiib"
	rowTypes    = "niiiiiiiiiit"
)

// salvage copies the damaged log at path to the empty file at to. Records keep their places, and those that are lost are
// represented by damaged blocks. It ignores the deadline of ctx, because the next attempt would start over.
func salvage(ctx context.Context, path, readFlags, to string, log *slog.Logger) error {
	s := &salvager{
		nodes: map[int64]zre.ID{}, groups: map[int64]string{}, sources: map[int64]tables.Source{},
		lasts: map[int64]int64{}, leaves: map[int64]uint32{}, copied: map[kindMinute]int64{},
	}
	// With writable_schema, SQLite accepts a file that is too short, or has an incomplete schema. The driver sorts
	// the pragmas, and the prefix puts it before the one that reads the schema.
	db, err := sql.Open("sqlite", sqlitefile.Source(path, "ro", busyTimeout(lockTimeout), "main.writable_schema(1)")+readFlags)
	if err != nil {
		return err
	}
	defer func() { _ = db.Close() }() // It has only read.
	canceled := ctx
	ctx = context.WithoutCancel(ctx)
	var id int
	tx, err := db.BeginTx(ctx, nil)
	s.old = reader{db}
	if err == nil {
		defer func() { _ = tx.Rollback() }() // It has only read.
		s.old = reader{tx}
		err = tx.QueryRowContext(ctx, "SELECT application_id, page_count FROM pragma_application_id, pragma_page_count").Scan(&id, &s.last)
	}
	read := func(number uint32) ([]byte, error) { return s.old.page(ctx, number) }
	if isDamage(err) { // SQLite rejects the first page, so no program uses the file.
		const pageBytes = 4096
		s.invalid++
		file, openErr := os.Open(path)
		if openErr != nil {
			return openErr
		}
		defer func() { _ = file.Close() }() // It was only read.
		var size int64
		size, err = file.Seek(0, io.SeekEnd)
		s.last = uint32(size / pageBytes)
		read = func(number uint32) ([]byte, error) {
			page := make([]byte, pageBytes)
			_, err := file.ReadAt(page, int64(number-1)*pageBytes)
			return page, err
		}
	}
	s.err = err
	s.pages = func(number uint32) []byte {
		if errors.Is(canceled.Err(), context.Canceled) {
			s.err = context.Canceled
		}
		if s.err != nil || number == 0 || number > s.last {
			return nil
		}
		page, err := read(number)
		if !isDamage(err) {
			s.err = err
		}
		return page
	}
	if header := s.pages(1); id == applicationID && header != nil { // The pages beyond the end of the file are damaged too.
		const pageCountAt = 28
		s.invalid += int(max(binary.BigEndian.Uint32(header[pageCountAt:]), s.last) - s.last)
	}
	s.survey(ctx)
	if s.err != nil || id != applicationID && (len(s.leaves) == 0 || len(s.nodes) == 0) {
		return cmp.Or(s.err, store.ErrForeign)
	}
	log.Warn("the log is damaged: making a temporary copy of its intact records", "file", path, "copy", to)
	fresh, err := Open(ctx, to, Options{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	err = s.copyTo(ctx, fresh, log) // It may set s.err.
	return cmp.Or(err, s.err, fresh.Close())
}

// survey reads the names, and finds the pages with records.
func (s *salvager) survey(ctx context.Context) {
	s.invalid += s.pages.Leaves(s.last, func(number uint32, page []byte) {
		var key int64
		for _, row := range s.pages.Rows(page) {
			switch {
			case row.Types == blockTypes:
				key = row.ID
			case strings.HasPrefix(row.Types, rowTypes):
				key = row.ID - math.MaxInt64 // They have arrived before all blocks.
			case strings.HasPrefix(row.Types, nodeTypes) && len(row.Bytes[1]) == len(zre.ID{}):
				s.nodes[row.ID] = zre.ID(row.Bytes[1])
			case strings.HasPrefix(row.Types, sourceTypes):
				s.sources[row.ID] = tables.Source{Node: row.Numbers[1], Name: string(row.Bytes[2]), Run: row.Numbers[3]}
				s.lasts[row.ID] = append(row.Numbers, 0)[4]
			case row.Types == "nt", row.Types == "nti":
				s.groups[row.ID] = string(row.Bytes[1])
			}
		}
		if key != 0 {
			s.leaves[key] = number
		}
	})
	var id int64
	var node zre.ID
	var from tables.Source
	s.try(ctx, "SELECT id, uuid FROM nodes INDEXED BY sqlite_autoindex_nodes_1 ORDER BY uuid", func() { s.nodes[id] = node }, &id, s.old.ID(&node))
	s.try(ctx, "SELECT id, name FROM groups INDEXED BY sqlite_autoindex_groups_1 ORDER BY name", func() { s.groups[id] = from.Name }, &id, &from.Name)
	s.try(ctx, "SELECT id, node, run, name FROM sources INDEXED BY sqlite_autoindex_sources_1 ORDER BY node",
		func() { s.sources[id] = from }, &id, &from.Node, &from.Run, &from.Name)
}

// try scans the rows of a query into columns, as far as they can be read, and reports whether that is all.
func (s *salvager) try(ctx context.Context, query string, see func(), columns ...any) bool {
	return s.old.Each(ctx, query, nil, func(row tables.Row) error {
		err := row.Scan(columns...)
		if err == nil {
			see()
		}
		return err
	}) == nil
}

func (s *salvager) copyTo(ctx context.Context, fresh *Store, log *slog.Logger) error {
	keys := slices.Sorted(maps.Keys(s.leaves))
	fresh.w.firstID += slices.Max(append(keys, 0)) // A removal that is under way must not take new blocks for those that it knows.
	var positions []position
	for _, id := range slices.Sorted(maps.Keys(s.sources)) {
		from := s.sources[id]
		positions = append(positions, position{s.nodes[from.Node], from.Name, from.Run, s.lasts[id]})
	}
	if err := fresh.write(ctx, func(ctx context.Context, w *writer) error { return w.addPositions(ctx, positions) }); err != nil {
		return err
	}
	for i, key := range keys {
		for _, row := range s.pages.Rows(s.pages(s.leaves[key])) {
			s.addRow(&row)
		}
		if s.size < block.Size && i < len(s.leaves)-1 {
			continue
		}
		if err := fresh.append(ctx, s.records, s.places); err != nil {
			return err
		}
		s.records = nil
		s.places = nil
		s.size = 0
	}
	s.findMissing(ctx)
	if s.lost != nil && s.err == nil {
		log.Warn(`some records are lost: "zyre log export" reports which`)
	}
	return fresh.write(ctx, func(ctx context.Context, w *writer) error {
		ids, err := w.nextIDs(ctx)
		if err != nil {
			return err
		}
		return w.insertBlocks(ctx, ids, s.lost...)
	})
}

// addRow adds the records of a block, or a row of version 3.
func (s *salvager) addRow(row *sqlitefile.Row) {
	var records []block.Record
	n := row.Numbers
	if row.Types == blockTypes {
		var isIntact bool
		records, isIntact = new(block.Decoder).Decode(&block.Block{Size: n[5], Checksum: uint32(n[6]), Data: row.Bytes[8]})
		if !isIntact {
			s.lost = append(s.lost, block.Lost(block.Kind(n[1]), n[2], n[3], n[4]))
		}
	} else if strings.HasPrefix(row.Types, rowTypes) && len(n) > len(rowTypes) && row.IsWhole {
		n[0] = row.ID
		records = append(records, rowRecord([rowNumbers]int64(n), string(row.Bytes[rowNumbers]), row.Bytes[rowNumbers+1]))
	}
	for i := range records {
		r := &records[i]
		from := s.sources[r.Source]
		e, _ := entryOf(r, &run{s.nodes[r.Node], from.Name, from.Run}, s.nodes[r.Peer], s.groups[r.Group]) // Its attributes are valid.
		s.records = append(s.records, e.Record)
		s.places = append(s.places, e.Place)
		s.size += r.Size()
		s.copied[kindMinute{block.KindOf(r.Event), r.Place.At / microsPerMinute}]++
	}
}

// findMissing adds a lost block for each kind of records that the old log has counted, but that have left no trace.
func (s *salvager) findMissing(ctx context.Context) {
	var minute, count int64
	var event zrelog.Event
	subtract := func() { s.copied[kindMinute{block.KindOf(event), minute}] -= count }
	isCounted := s.try(ctx, "SELECT minute, event, records FROM minutes", subtract, &minute, &event, &count)
	if !isCounted && s.invalid > 1 { // One page explains the lack of counts, but the others may have had any records.
		for kind := range block.Kind(block.Kinds) {
			s.lost = append(s.lost, block.Lost(kind, 1, time.Now().Unix()*1e6, 0))
		}
	}
	missing := map[block.Kind]block.Block{}
	for at, surplus := range s.copied {
		first, last := at.minute*microsPerMinute, (at.minute+1)*microsPerMinute-1
		if surplus < 0 && !slices.ContainsFunc(s.lost, func(b block.Block) bool { return b.Kind == at.kind && b.Oldest <= last && b.Newest >= first }) {
			b := missing[at.kind]
			missing[at.kind] = block.Lost(at.kind, min(cmp.Or(b.Oldest, first), first), max(b.Newest, last), b.Records-surplus)
		}
	}
	s.lost = slices.AppendSeq(s.lost, maps.Values(missing))
}
