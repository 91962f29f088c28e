package boxfile

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// rescuedName is a file in the directory with formats.RescueSuffix. Other programs do not open the box while that
// directory exists. Once it contains this file, the file is the box, even after a crash.
const rescuedName = "recovered"

var (
	errZeroed   = fmt.Errorf("the file is %w: it begins with zeros, which can happen after a power cut", disk.ErrDamaged)
	errShort    = fmt.Errorf("the file is %w: its end is missing", disk.ErrDamaged)
	errRescuing = fmt.Errorf("the file is %w, and its recovery has not finished", disk.ErrDamaged)
)

// Damaged reports whether an error means that the content of a box is invalid.
func Damaged(err error) bool {
	return sqlitefile.Code(err) == sqlitefile.Corrupt || errors.Is(err, disk.ErrDamaged)
}

// readAll reads every table and index. It reads the content of letters only if that takes little time, and
// returns the number of rows that have become zeros.
const readAll = "SELECT (SELECT count(*) - count(size) FROM letters NOT INDEXED)" +
	" + 0 * ((SELECT count(substr(coalesce(body, answer), 1, 1)) FROM letters WHERE ? < 64 << 20)" +
	" + (SELECT count(key) FROM letters INDEXED BY sqlite_autoindex_letters_1)" +
	" + (SELECT count(chain) FROM letters INDEXED BY unsettled WHERE " + unsettled + ")" +
	" + (SELECT count(expires) FROM letters INDEXED BY ending WHERE " + unsettled + ")" +
	" + (SELECT count(used) FROM lanes) + (SELECT count(value) FROM settings) + (SELECT count(peer) FROM names)" +
	" + (SELECT count(error) FROM letters_notes) + (SELECT count(rank) FROM names_ranks))"

func (f *File) checkRows() error {
	var zeroed int
	err := f.read.QueryRow(readAll, f.info.Size()).Scan(&zeroed)
	if zeroed > 0 {
		return disk.ErrDamaged
	}
	return err
}

// lockByteAt is the offset of a byte whose page SQLite never uses.
const lockByteAt = 1 << 30

// selectPointerMaps returns the pointer maps of a file with auto-vacuum, and its last page. The first map is page 2,
// and each has an entry for every page up to the next. A map that would be on the lock page, ?2, follows it.
const selectPointerMaps = `WITH RECURSIVE maps(n, last) AS (
	SELECT 2, page_count FROM pragma_page_count, pragma_auto_vacuum WHERE auto_vacuum
	UNION ALL SELECT n + ?1, last FROM maps WHERE n + ?1 < last)
SELECT n, last, (SELECT data FROM sqlite_dbpage WHERE pgno = n + (n = ?2)) FROM maps`

// checkPointerMaps checks the page types in the pointer maps. No query notices an invalid one, but SQLite can then
// no longer free the pages of a letter that has been delivered.
func (f *File) checkPointerMaps() error {
	const entryBytes, lastType = 5, 5
	stride := f.pageBytes/entryBytes + 1
	lockPage := lockByteAt/f.pageBytes + 1
	rows, err := f.read.Query(selectPointerMaps, stride, lockPage)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }() // Err reports the same.
	for rows.Next() {
		var at, last int64
		var entries []byte
		if err := rows.Scan(&at, &last, &entries); err != nil {
			return err
		}
		last = min(last, at+stride-1)
		if at == lockPage {
			at++
		}
		for page := at + 1; page <= last && len(entries) > 0; page++ {
			pageType := entries[(page-at-1)*entryBytes]
			if page != lockPage && (pageType == 0 || pageType > lastType) {
				return disk.ErrDamaged
			}
		}
	}
	return rows.Err()
}

// OpenWhole is like Open, for the program that holds the box's lock. It checks the file by reading its
// tables and indexes. If the file is damaged, it copies the intact data to a new file, and sets the
// damaged one aside.
func OpenWhole(ctx context.Context, path string, watch func(error)) (*File, error) {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return nil, err
	}
	noteInode(path, "")
	if err := finishRescue(path); err != nil {
		return nil, err
	}
	f, err := openAs(ctx, path, watch, owner)
	if err == nil {
		if err = cmp.Or(f.checkRows(), f.checkPointerMaps()); err == nil {
			return f, nil
		}
		err = errors.Join(sqlitefile.Explain(path, err), f.Close())
	}
	if !Damaged(err) {
		return nil, err
	}
	salvageErr := salvage(path)
	finishErr := finishRescue(path) // It also removes what a failed salvage has left.
	if err := cmp.Or(salvageErr, finishErr); err != nil {
		return nil, fmt.Errorf("%s is damaged, and cannot be recovered now: %w", path, sqlitefile.Explain(path, err))
	}
	return openAs(ctx, path, watch, owner)
}

// Reclaim recovers a box whose path the program has chosen, so that it counts as damaged even if it is not
// a database. It returns the same report as TakeRescue. The next attempt to open the box reports any error.
func Reclaim(path string) (report string) {
	path, err := disk.PrepareStore(path)
	if err != nil {
		return ""
	}
	lock, err := disk.LockBeside(path)
	if err != nil {
		return ""
	}
	defer func() { _ = lock.Close() }() // Nothing was written.
	f, err := OpenWhole(context.Background(), path, nil)
	if errors.Is(err, errNotBox) && salvage(path) == nil {
		f, err = OpenWhole(context.Background(), path, nil)
	}
	if err == nil {
		_ = errors.Join(f.read.QueryRow(selectRescue).Scan(&report), f.Close())
	}
	return report
}

// finishRescue replaces the box with its recovered copy, if that is complete, and removes all else that a
// recovery has left behind.
func finishRescue(path string) error {
	rescued := filepath.Join(path+formats.RescueSuffix, rescuedName)
	_, err := disk.OS.Lstat(rescued)
	if errors.Is(err, fs.ErrNotExist) {
		_ = disk.OS.RemoveAll(path + formats.RescueSuffix) // If it remains, opening the box fails.
		return nil
	}
	if err == nil {
		_, err = disk.SetAside(disk.OS, path)
	}
	if err == nil || errors.Is(err, fs.ErrNotExist) { // An earlier attempt may have set it aside.
		err = disk.OS.Rename(rescued, path)
	}
	if err != nil {
		return disk.Explain(path, err)
	}
	if err := disk.FlushName(path); err != nil {
		return err
	}
	return disk.OS.RemoveAll(path + formats.RescueSuffix)
}

// neededSize returns the size that a database must have according to its rollback journal or write-ahead
// log, or zero if it has neither. While it has one, SQLite does not check the size, and takes missing
// pages for zeros. The offsets are those of https://sqlite.org/fileformat2.html.
func neededSize(path string) (int64, error) {
	at := func(data []byte, offset int) int64 { return int64(binary.BigEndian.Uint32(data[offset:])) }
	const headerSize, frameHeaderSize, journalMagic, logMagic = 32, 24, 0xd9d505f9, 0x377f0682
	if journal, _ := os.ReadFile(path + "-journal"); len(journal) >= headerSize && at(journal, 0) == journalMagic {
		return at(journal, 16) * at(journal, 24), nil
	}
	log, err := disk.ReadFile(path + "-wal")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err
	}
	if len(log) < headerSize || at(log, 0)&^1 != logMagic {
		return 0, nil
	}
	pageBytes := int64(uint16(at(log, 8)-1)) + 1
	isLogged := map[int64]bool{lockByteAt/pageBytes + 1: true}
	var pages int64
	for frame := range slices.Chunk(log[headerSize:], frameHeaderSize+int(pageBytes)) {
		if len(frame) < frameHeaderSize+int(pageBytes) || at(frame, 8) != at(log, 16) {
			break // The rest is incomplete, or left from before the log started over.
		}
		isLogged[at(frame, 0)] = true
		pages = cmp.Or(at(frame, 4), pages) // Only the last frame of a commit has the number of pages.
	}
	for pages > 1 && isLogged[pages] {
		pages--
	}
	return pages * pageBytes, nil
}

const selectRescue = "SELECT coalesce(max(value), '') FROM settings WHERE name = 'rescue'"

// TakeRescue describes the recovery that has produced the file, or returns "". It does so only once.
func (f *File) TakeRescue(ctx context.Context) (report string, err error) {
	if err := f.read.QueryRow(selectRescue).Scan(&report); err != nil || report == "" {
		return "", err
	}
	return report, f.Commit(ctx, func(t *Tx) error {
		_, err := t.tx.Exec("DELETE FROM settings WHERE name = 'rescue'")
		return err
	})
}
