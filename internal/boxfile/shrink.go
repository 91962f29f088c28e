package boxfile

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/disk/sqlitefile"
)

// VACUUM needs room for two copies of the data, and can renumber the rows of a handler's tables. SQLite's
// incremental vacuum works only in files that were created for it. So a box does what that would do: it moves
// the last pages into free ones, and truncates the file. Each step is an ordinary transaction on the table
// sqlite_dbpage, so it is as safe from crashes and other programs as any other.
const (
	// minUnused is the least unused space that is worth shrinking for. It must also be a fifth of the file.
	minUnused = 1 << 20
	// spareBytes stay in the file, for the letters that are posted until the next ones are packed.
	spareBytes = packEvery * rowBytes
	// maxUsedPages limits how long a step blocks other writes, because it reads all used pages. A box with more
	// of them shrinks once its backlog has been delivered.
	maxUsedPages = 1 << 15
	// maxStepBytes limits what a step writes. It never takes more than half of the room on the disk.
	maxStepBytes = 4 << 20
	// shrinkPause follows a failure, because an attempt delays other writes.
	shrinkPause = time.Minute
)

var errReaders = errors.New("another program is in a long transaction")

func (f *File) shrink(ctx context.Context) error {
	var pages, free int64
	var hasAutoVacuum bool // If a user has enabled it, the file has pages that a pageMap does not know.
	err := f.read.QueryRow("SELECT * FROM ("+selectPages+"), (SELECT auto_vacuum > 0 FROM pragma_auto_vacuum)").Scan(&pages, &free, &hasAutoVacuum)
	if err != nil || hasAutoVacuum {
		return err
	}
	used := (pages - free) * f.pageBytes
	isWorthIt := f.measure().file-used >= max(minUnused, used/4)
	more := isWorthIt && pages-free <= maxUsedPages && time.Since(f.shrinkFailed) >= shrinkPause
	for more {
		more, err = f.shrinkStep(ctx)
		if err != nil {
			return f.pauseShrinking(err)
		}
		f.shrinkFailed = time.Time{}
	}
	return nil
}

// pauseShrinking returns the error of a step, unless another program, such as a backup, is in its way for the first time.
func (f *File) pauseShrinking(err error) error {
	isFirst := f.shrinkFailed.IsZero()
	f.shrinkFailed = time.Now()
	if isFirst && (errors.Is(err, errReaders) || sqlitefile.Code(err) == sqlitefile.Busy) {
		return nil
	}
	return err
}

// shrinkStep uses a connection of its own, because the one that edits pages does not notice what they mean.
func (f *File) shrinkStep(ctx context.Context) (more bool, _ error) {
	if err := f.takeTurn(ctx); err != nil {
		return false, err
	}
	defer f.releaseTurn()
	if err := f.checkTurn(); err != nil {
		return false, err
	}
	db, err := f.pool(writeSource(f.path, "busy_timeout(1000)"))
	if err != nil {
		return false, err
	}
	defer func() { _ = db.Close() }() // What is committed is safe.
	db.SetMaxOpenConns(1)
	if err := checkpoint(db, "RESTART"); err != nil {
		return false, err
	}
	tx, err := db.Begin()
	if err != nil {
		return false, err
	}
	defer func() { _ = tx.Rollback() }() // It fails after a commit.
	m, err := mapPages(ctx, tx)
	if err != nil {
		return false, err
	}
	d := f.measure()
	c := m.planCut(int(min((d.free+d.log)/2, maxStepBytes) / f.pageBytes))
	if err := c.apply(tx); err != nil {
		return false, err
	}
	if err := tx.Commit(); err != nil {
		return false, err
	}
	if f.measure().log > maxReserve {
		return c.more, checkpoint(db, "TRUNCATE")
	}
	return c.more, checkpoint(db, "RESTART") // The log keeps its space, as in emptyLog.
}

// checkpoint copies the whole write-ahead log into the database, and gives that its new size.
func checkpoint(db *sql.DB, mode string) error {
	var isBusy bool
	err := db.QueryRow("PRAGMA wal_checkpoint("+mode+")").Scan(&isBusy, new(int), new(int))
	if isBusy {
		return errReaders
	}
	return err
}

// A cut is one step of shrinking. A page that moves trades places with a free one.
type cut struct {
	*pageMap
	last  uint32            // the last page that remains
	swaps map[uint32]uint32 // in both directions
	root  uint32            // the root page that moves, or zero
	more  bool              // another step is needed
}

// planCut removes pages from the end until it would have to write more than a number of pages.
func (m *pageMap) planCut(budget int) *cut {
	count := uint32(len(m.uses) - 1)
	c := &cut{pageMap: m, last: count, swaps: map[uint32]uint32{}}
	goal := count + uint32(spareBytes/m.pageBytes)
	for _, trunk := range m.trunks {
		goal -= uint32(len(trunk))
	}
	changed := map[uint32]bool{} // the indexes of trunks
	// A move writes the page and its parent. A trunk that moves also changes the previous one.
	isAffordable := func() bool { return len(c.swaps)+2*len(changed) < budget || c.last == count }
	target := uint32(1)
	for ; c.last > goal && isAffordable(); c.last-- {
		use := m.uses[c.last]
		if use.kind == freePage {
			changed[use.parent] = true
		}
		if use.kind == freePage || use.kind == lockPage {
			continue
		}
		if use.kind == rootPage && c.last < count {
			break
		}
		target++
		for m.uses[target].kind != freePage { // There is one, because the used pages are fewer than goal.
			target++
		}
		changed[m.uses[target].parent] = true
		c.swaps[c.last] = target
		c.swaps[target] = c.last
		if use.kind == rootPage { // SQLite must update the schema, which it cannot do in a truncated file.
			c.root = c.last
			break
		}
	}
	if m.uses[c.last].kind == lockPage {
		c.last--
	}
	c.more = c.last > goal
	return c
}

// placeOf returns the number that a page has after the cut.
func (c *cut) placeOf(page uint32) uint32 { return cmp.Or(c.swaps[page], page) }

func (c *cut) apply(tx *sql.Tx) error {
	edited := map[uint32][]byte{} // by their old numbers
	edit := func(page uint32) []byte {
		if edited[page] == nil {
			edited[page] = c.page(page)
		}
		return edited[page]
	}
	for from, to := range c.swaps {
		use := c.uses[from]
		if use.kind != freePage {
			edit(from)
		}
		if use.kind == linkedPage && edit(use.parent) != nil {
			binary.BigEndian.PutUint32(edited[use.parent][use.offset:], to)
		}
	}
	header := edit(1)
	if c.err != nil {
		return c.err
	}
	binary.BigEndian.PutUint32(header[pageCountAt:], c.last)
	written := c.rewriteFreeList(header)
	if c.root != 0 && written[c.root] == nil {
		// This puts the page in the rollback journal. SQLite would not, if it reused the page for the schema.
		written[c.root] = edited[c.root]
	}
	for page, data := range edited {
		written[c.placeOf(page)] = data
	}
	for page, data := range written {
		if _, err := tx.Exec("UPDATE sqlite_dbpage SET data = ? WHERE pgno = ?", data, page); err != nil {
			return err
		}
	}
	if c.root != 0 {
		return moveRoot(tx, c.root, c.placeOf(c.root))
	}
	_, err := tx.Exec("INSERT INTO sqlite_dbpage(pgno, data) VALUES (?, NULL)", c.last+1) // truncates the file
	return err
}

// rewriteFreeList updates the file's header, and returns the trunk pages that change.
func (c *cut) rewriteFreeList(header []byte) map[uint32][]byte {
	written := map[uint32][]byte{}
	var next, formerNext, count uint32
	for _, former := range slices.Backward(c.trunks) {
		var trunk []uint32
		for _, page := range former {
			if c.placeOf(page) <= c.last {
				trunk = append(trunk, c.placeOf(page))
			}
		}
		isSame := next == formerNext && slices.Equal(trunk, former)
		formerNext = former[0]
		if len(trunk) == 0 {
			continue
		}
		if !isSame {
			data := make([]byte, c.pageBytes)
			for i, n := range append([]uint32{next, uint32(len(trunk) - 1)}, trunk[1:]...) {
				binary.BigEndian.PutUint32(data[4*i:], n)
			}
			written[trunk[0]] = data
		}
		next = trunk[0]
		count += uint32(len(trunk))
	}
	binary.BigEndian.PutUint32(header[firstTrunkAt:], next)
	binary.BigEndian.PutUint32(header[freeCountAt:], count)
	return written
}

// moveRoot records where a table or index now begins, and makes all connections read the schema again.
func moveRoot(tx *sql.Tx, from, to uint32) error {
	var schemaVersion int32
	if err := tx.QueryRow("PRAGMA schema_version").Scan(&schemaVersion); err != nil {
		return err
	}
	_, err := tx.Exec(fmt.Sprintf("PRAGMA writable_schema = ON; UPDATE sqlite_schema SET rootpage = %d WHERE rootpage = %d;"+
		" PRAGMA schema_version = %d", to, from, schemaVersion+1))
	return err
}
