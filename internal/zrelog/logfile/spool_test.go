package logfile

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// spoolVersion1 is a spool with line(2).
const spoolVersion1 = "zyre log spool 1\n" + "\x00\x00\x00_\xc8T$b" + "\x18\xfa\xe2v\x93\xb4\x00\a" +
	"\xaa\xa2\x02\x03\x00\x00\x00\x00\x00\x00\x00\x00\x00\x02\x87\xa5event\x00\xa5level\x03\xa4name\xa3app" +
	"\xa4node\xc4\x10\x01\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00" +
	"\xa3run\a\xa4text\xa12\xa4time\xcf\x18\xfa\xe2v\x93\xb4\x00\x02"

// line returns a record whose text is its sequence number.
func line(seq uint64) zrelog.Record {
	at := int64(1_800_000_000e9 + seq)
	return zrelog.Record{Time: at, Received: at + 5, Node: zre.ID{1}, Name: "app", Run: 7, Seq: seq, Level: zrelog.Info, Text: fmt.Sprint(seq)}
}

// A memoryLog is the log of one run.
type memoryLog struct {
	records []zrelog.Record
	err     error
}

func (m *memoryLog) Append(_ context.Context, records []zrelog.Record) error {
	if m.err == nil {
		m.records = append(m.records, records...)
	}
	return m.err
}

func (m *memoryLog) Last(context.Context, zre.ID, int64) (last uint64, _ error) {
	for i := range m.records {
		last = max(last, m.records[i].Seq)
	}
	return last, nil
}

func (m *memoryLog) String() string {
	var parts []string
	for i := range m.records {
		parts = append(parts, fmt.Sprint(m.records[i].Text, "#", m.records[i].Seq))
	}
	return strings.Join(parts, " ")
}

// crashWith leaves a spool with these lines beside a log, and returns the log's path.
func crashWith(t *testing.T, lines ...uint64) string {
	db := filepath.Join(t.TempDir(), "mesh.db")
	s := check.Must(openSpool(db + formats.SpoolSuffix))
	for _, seq := range lines {
		check.NoError(t, s.add([]zrelog.Record{line(seq)}))
	}
	s.Release()
	return db
}

// restart starts and stops a collector's spool, and returns whether it could be used, and the warnings.
func restart(t *testing.T, log *memoryLog, db string, isSynced bool) (isUsed bool, warnings string) {
	var logged strings.Builder
	s := PrepareSpool(t.Context(), log, db, isSynced, slog.New(slog.NewTextHandler(&logged, nil)))
	s.Release()
	return s != nil, logged.String()
}

func TestWhatACollectorMakesOfASpool(t *testing.T) {
	for name, tt := range map[string]struct {
		stored   uint64
		damage   func(content string) string
		full     error
		isSynced bool
		want     string // the lines that are added, each with its sequence number
		isKept   bool   // the spool stays as it is, with a warning
	}{
		"a crash":                  {stored: 2, want: "3#3 4#4"},
		"a restart with --sync":    {stored: 2, isSynced: true, want: "3#3 4#4"},
		"a crash after the commit": {stored: 4},
		"a line that was resent":   {stored: 3, want: "4#4"},
		"a power cut":              {stored: 1},
		"a moved log":              {want: "3#0 4#0"},
		"a full disk":              {stored: 2, full: errors.New("full"), isKept: true},
		"a torn line":              {stored: 2, damage: func(c string) string { return c[:len(c)-1] }, want: "3#3"},
		"zeros at the end":         {stored: 2, damage: func(c string) string { return c + strings.Repeat("\x00", 99) }, want: "3#3 4#4"},
		"only zeros":               {stored: 2, damage: func(c string) string { return strings.Repeat("\x00", len(c)) }},
		"a torn header":            {stored: 2, damage: func(c string) string { return c[:5] }},
		"a later version":          {stored: 2, damage: func(c string) string { return strings.Replace(c, "1\n", "2\n", 1) }, isKept: true},
		"a log that has this name": {stored: 2, damage: func(string) string { return "SQLite format 3\x00" }, isKept: true},
		"a spool of format 1":      {stored: 1, damage: func(string) string { return spoolVersion1 }, want: "2#2"},
	} {
		t.Run(name, func(t *testing.T) {
			db := crashWith(t, 3, 4)
			content := string(check.Must(os.ReadFile(db + formats.SpoolSuffix)))
			if tt.damage != nil {
				content = tt.damage(content)
				check.NoError(t, os.WriteFile(db+formats.SpoolSuffix, []byte(content), 0o600))
			}
			log := &memoryLog{records: []zrelog.Record{line(tt.stored)}, err: tt.full}
			isUsed, warnings := restart(t, log, db, tt.isSynced)
			log.records = log.records[1:]
			check.Equal(t, "added lines", log.String(), tt.want)
			check.Equal(t, "lines are grouped", isUsed, !tt.isKept && !tt.isSynced)
			check.Equal(t, "a warning", warnings != "", tt.isKept)
			left, _ := os.ReadFile(db + formats.SpoolSuffix)
			check.Equal(t, "the spool is unchanged", string(left) == content, tt.isKept)
			check.Equal(t, "the spool exists", disk.Exists(db+formats.SpoolSuffix), tt.isKept)
			for i := range log.records {
				check.Equal(t, "time from the event to its arrival", log.records[i].Received-log.records[i].Time, 5)
			}
		})
	}
}

func TestASpoolPreservesTheFilingOfItsLines(t *testing.T) {
	db := filepath.Join(t.TempDir(), "mesh.db")
	lines := []zrelog.Record{line(1), line(2), line(3)}
	lines[1].Filing = zrelog.FileByTime
	lines[2].Filing = zrelog.FileByArrival
	lines[2].Replayed = true
	s := check.Must(openSpool(db + formats.SpoolSuffix))
	check.NoError(t, s.add(lines))
	s.Release()
	var log memoryLog
	restart(t, &log, db, false)
	check.Equal(t, "replayed lines", log.records, lines)
}

func TestPostgreSQLHasNoSpool(t *testing.T) {
	isUsed, warnings := restart(t, new(memoryLog), "", false)
	check.Equal(t, "lines are grouped", isUsed, false)
	check.Equal(t, "warnings", warnings, "")
}

func TestAnotherFileIsNeverUsedAsTheSpool(t *testing.T) {
	for name, plant := range map[string]func(other, path string) error{
		"a symbolic link": os.Symlink,
		"a hard link":     os.Link,
		"another user's file in a shared directory": func(other, path string) error {
			return errors.Join(os.WriteFile(path, nil, 0o666), os.Chown(path, 5002, 5002), os.Chmod(filepath.Dir(path), os.ModeSticky|0o777))
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := crashWith(t)
			check.NoError(t, os.WriteFile(db+".other", []byte{0, 1}, 0o600))
			if err := plant(db+".other", db+formats.SpoolSuffix); err != nil || runtime.GOOS == "windows" {
				t.Skip("needs links, owners and root: ", err)
			}
			isUsed, _ := restart(t, new(memoryLog), db, false)
			check.Equal(t, "lines are grouped", isUsed, false)
			check.Equal(t, "the other file", string(check.Must(os.ReadFile(db+".other"))), "\x00\x01")
		})
	}
}

func TestASpoolHasTheModeOfItsLog(t *testing.T) {
	db := crashWith(t)
	check.NoError(t, errors.Join(os.WriteFile(db, nil, 0o600), os.Chmod(db, 0o640)))
	defer check.Must(claimSpool(t.Context(), db, new(memoryLog))).Release()
	check.Equal(t, "mode", check.Must(os.Stat(db+formats.SpoolSuffix)).Mode(), check.Must(os.Stat(db)).Mode())
}

func TestOnlyTheNextRecordsOfARunAreSpooled(t *testing.T) {
	log := &memoryLog{records: []zrelog.Record{line(1)}}
	sink := groupingSink{log, check.Must(openSpool(crashWith(t) + formats.SpoolSuffix)), lastRecords{}}
	defer sink.spool.Release()
	check.NoError(t, sink.SpoolDelayed([]zrelog.Record{line(2), line(3)}))
	check.Equal(t, "a GAP record", sink.SpoolDelayed([]zrelog.Record{line(0)}), errNotNext)
	check.NoError(t, sink.Append(t.Context(), []zrelog.Record{line(2), line(3)}))
	log.records = nil
	check.Equal(t, "the first line in a rotated log", sink.SpoolDelayed([]zrelog.Record{line(4)}), errNotNext)
}

func TestOnlyACommitClearsTheSpool(t *testing.T) {
	db, log := crashWith(t), new(memoryLog)
	sink := groupingSink{log, check.Must(openSpool(db + formats.SpoolSuffix)), lastRecords{}}
	defer sink.spool.Release()
	for seq, failure := range []error{nil, nil, errors.New("full")} {
		records := []zrelog.Record{line(uint64(seq + 1))}
		check.NoError(t, sink.SpoolDelayed(records))
		log.err = failure
		check.Equal(t, "result", sink.Append(t.Context(), records), failure)
		check.Equal(t, "a line is spooled", len(check.Must(sink.spool.read())) == 1, failure != nil)
	}
}

func TestCommandsCompleteTheLogOfAKilledCollector(t *testing.T) {
	// count opens a log as commands do.
	count := func(db string) (records int64, warnings string) {
		var logged strings.Builder
		opt := sqlite.Options{ReadOnly: true, Logger: slog.New(slog.NewTextHandler(&logged, nil))}
		log := check.Must(Open(t.Context(), db, opt))
		defer log.Close()
		return check.Must(store.Totals(t.Context(), log)).Records, logged.String()
	}
	for _, tt := range []struct {
		situation string
		want      int64
	}{{"killed", 2}, {"rotated", 2}, {"running", 0}, {"another reader", 2}, {"a later version", 0}} {
		db := crashWith(t, 1, 2)
		check.NoError(t, check.Must(sqlite.Open(t.Context(), db, sqlite.Options{})).Close())
		var running []*disk.Locked
		switch tt.situation {
		case "rotated":
			check.NoError(t, Rotate(t.Context(), db, db+".old", slog.New(slog.DiscardHandler)))
			db += ".old"
		case "running":
			running = []*disk.Locked{check.Must(disk.LockBeside(db)), check.Must(openSpool(db + formats.SpoolSuffix)).file}
		case "another reader":
			other := check.Must(openSpool(db + formats.SpoolSuffix))
			time.AfterFunc(5*replayRetry, func() { other.file.Close() })
		case "a later version":
			check.NoError(t, os.WriteFile(db+formats.SpoolSuffix, []byte("zyre log spool 2\n"), 0o600))
		}
		records, warnings := count(db)
		for _, file := range running {
			file.Close()
		}
		check.Equal(t, tt.situation+": records", records, tt.want)
		check.Equal(t, tt.situation+": a warning", warnings != "", tt.situation == "a later version")
	}
}
