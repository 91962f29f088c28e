package filestore

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
)

// sample returns records of every kind.
func sample() []*record {
	return []*record{
		{entry: filemq.Entry{Path: "a/b", Size: 5, ModTime: time.Unix(12, 34), SHA1: engine.SHA1{1, 2}, SHA256: engine.SHA256{3, 4}},
			at: fileState{stamp: stamp{5, 12_000_000_034, -7, 99, false}}, exact: true},
		{entry: filemq.Entry{Path: "linked", Size: 0}, at: fileState{link: "/data/x", stamp: stamp{0, -1, 1 << 62, 1<<64 - 1, false}}},
		{entry: filemq.Entry{Path: "gone", Deleted: true, ModTime: time.Unix(99, 0)}},
		{entry: filemq.Entry{Path: "gone/too", Deleted: true}},
	}
}

func TestRecordsAreReadAsTheyWereWritten(t *testing.T) {
	for _, r := range sample() {
		b := appendRecord(nil, r)
		got, ok := parseRecord(b)
		if !ok || !reflect.DeepEqual(got, r) {
			t.Errorf("%+v, want %+v", got, r)
		}
		for n := range b {
			if _, ok := parseRecord(b[:n]); ok {
				t.Errorf("%+v: the first %d of %d bytes are a record too", r, n, len(b))
			}
		}
		if _, ok := parseRecord(append(b, 0)); ok {
			t.Errorf("%+v: a record with something behind it is one too", r)
		}
	}
}

func FuzzRecord(f *testing.F) {
	for _, r := range sample() {
		f.Add(appendfile.AppendFrame(nil, func(b []byte) []byte { return appendRecord(b, r) }))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if r, ok := parseRecord(b); ok {
			again, ok := parseRecord(appendRecord(nil, r))
			if !ok || !reflect.DeepEqual(again, r) {
				t.Fatalf("%+v comes back as %+v", r, again)
			}
		}
		r := bufio.NewReader(bytes.NewReader(b))
		for {
			body, err := appendfile.ReadFrame(r, nil, maxFrame)
			if err != nil {
				break
			}
			if len(body)+8 > len(b) {
				t.Fatalf("%d bytes hold a body of %d", len(b), len(body))
			}
			parseSpan(body, 1000)
		}
	})
}

// reload opens the journal of a directory and returns its records.
func reload(t *testing.T, dir string) (*journal, []*record) {
	t.Helper()
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = root.Close() })
	var got []*record
	j, err := openJournal(root, slog.New(slog.DiscardHandler), func(r *record) { got = append(got, r) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = j.close(nil) })
	return j, got
}

func TestJournalIsTruncatedAtDamage(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, ownDir), 0o700); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(dir, filepath.FromSlash(journalName))
	whole := bytes.Clone(journalMagic)
	ends := []int{len(whole)}
	for _, r := range sample() {
		whole = appendfile.AppendFrame(whole, func(b []byte) []byte { return appendRecord(b, r) })
		ends = append(ends, len(whole))
	}
	try := func(name string, content []byte, good int) {
		t.Helper()
		if err := os.WriteFile(file, content, 0o600); err != nil {
			t.Fatal(err)
		}
		j, got := reload(t, dir)
		if len(got) != good {
			t.Fatalf("%s: %d records, want %d", name, len(got), good)
		}
		r := sample()[0]
		j.append(r, map[string]*record{r.entry.Path: r})
		_ = j.close(nil)
		if _, got = reload(t, dir); len(got) != good+1 || got[good].entry.Path != r.entry.Path {
			t.Fatalf("%s: %d records after one more, want %d", name, len(got), good+1)
		}
	}
	for n := range len(whole) + 1 {
		good := 0
		for _, end := range ends[1:] {
			if n >= end {
				good++
			}
		}
		try(fmt.Sprint("cut at ", n), whole[:n], good)
	}
	for n := range len(whole) {
		bad := bytes.Clone(whole)
		bad[n] ^= 0x40
		good := 0
		for _, end := range ends[1:] {
			if n >= end && n >= ends[0] {
				good++
			}
		}
		try(fmt.Sprint("bit in ", n), bad, good)
	}
}

func TestJournalIsCompacted(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, ownDir), 0o700); err != nil {
		t.Fatal(err)
	}
	j, _ := reload(t, dir)
	all := map[string]*record{}
	for i := range 50_000 {
		r := &record{entry: filemq.Entry{Path: fmt.Sprint("f", i%10), Size: int64(i)}, rev: filemq.Revision(i)}
		all[r.entry.Path] = r
		j.append(r, all)
	}
	if err := j.close(nil); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(filepath.Join(dir, filepath.FromSlash(journalName)))
	if err != nil || info.Size() > 1<<20 {
		t.Errorf("%d bytes for 10 records, %v", info.Size(), err)
	}
	_, got := reload(t, dir)
	last := map[string]int64{}
	for _, r := range got {
		last[r.entry.Path] = r.entry.Size
	}
	for i := range 10 {
		if want := int64(49_990 + i); last[fmt.Sprint("f", i)] != want {
			t.Errorf("f%d: %d, want %d", i, last[fmt.Sprint("f", i)], want)
		}
	}
}

func TestFramesWithInvalidLengths(t *testing.T) {
	huge := []byte{0xff, 0xff, 0xff, 0xff, 0, 0, 0, 0}
	allocated := testing.AllocsPerRun(10, func() {
		if _, err := appendfile.ReadFrame(bufio.NewReaderSize(bytes.NewReader(huge), 16), nil, maxFrame); err != appendfile.ErrDamagedFrame {
			t.Errorf("%v", err)
		}
	})
	if _, err := appendfile.ReadFrame(bufio.NewReader(bytes.NewReader(nil)), nil, maxFrame); err != io.EOF {
		t.Errorf("at the end: %v", err)
	}
	if allocated > 5 {
		t.Errorf("%v allocations", allocated)
	}
}
