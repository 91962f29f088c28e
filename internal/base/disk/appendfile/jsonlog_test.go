package appendfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

type row struct {
	K string `json:"k"`
	V int    `json:"v,omitempty"`
}

func (r row) Key() string       { return r.K }
func (r row) IsTombstone() bool { return r.V == 0 }

// open opens the file "log" in dir, after writing text to it.
func open(t *testing.T, dir, text string, upgrade func(row) row) *Log[row] {
	t.Helper()
	check.NoError(t, os.WriteFile(filepath.Join(dir, "log"), []byte(text), 0o600))
	l, err := Open(dir, "log", upgrade)
	check.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	return l
}

func contents(t *testing.T, l *Log[row]) string {
	t.Helper()
	text, err := l.Root().ReadFile("log")
	check.NoError(t, err)
	return string(text)
}

func expect(t *testing.T, l *Log[row], text string, rows ...row) {
	t.Helper()
	if got := contents(t, l); got != text {
		t.Errorf("the file contains\n%s\nwant\n%s", got, text)
	}
	if got := l.All(); !slices.Equal(got, rows) {
		t.Errorf("the table is %v, want %v", got, rows)
	}
}

func TestPutAppendsOnlyChanges(t *testing.T) {
	l, err := Open[row](t.TempDir(), "log", nil)
	check.NoError(t, err)
	defer l.Close()
	for _, r := range []row{{"b", 1}, {"b", 1}, {"never", 0}, {"a", 1}, {"c", 1}, {"b", 2}, {"c", 0}, {"c", 0}} {
		check.NoError(t, l.Put(r))
	}
	check.NoError(t, l.Sync())
	expect(t, l, `{"k":"b","v":1}
{"k":"a","v":1}
{"k":"c","v":1}
{"k":"b","v":2}
{"k":"c"}
`, row{"a", 1}, row{"b", 2})
	if r, ok := l.Get("b"); !ok || r.V != 2 {
		t.Errorf("b is %v, %v", r, ok)
	}
	if r, ok := l.Get("c"); ok {
		t.Errorf("the deleted row is %v", r)
	}
}

func TestOpenSkipsDamageAndCompacts(t *testing.T) {
	const text = `{"k":"z","v":1}
{"k":"torn","v
{"k":"gone","v":1}

{"k":"z","v":"of another type"}
` + "\x00\x00\x00\n" + `{"k":"gone"}
{"k":"no newline","v":2}`
	l := open(t, t.TempDir(), text, func(r row) row { return row{r.K, r.V + 10} })
	expect(t, l, "{\"k\":\"no newline\",\"v\":12}\n{\"k\":\"z\",\"v\":11}\n", row{"no newline", 12}, row{"z", 11})
	if _, err := l.Root().Lstat("log.new"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the temporary file remains: %v", err)
	}
}

func TestCompactionThreshold(t *testing.T) {
	l := open(t, t.TempDir(), `{"k":"a","v":1}`, nil)
	const limit = 2*2 + 1000
	for round := 1; round <= 2; round++ {
		for v := 1; v <= limit; v++ {
			check.NoError(t, l.Put(row{"b", v}))
		}
		if got := strings.Count(contents(t, l), "\n"); got != round+limit {
			t.Fatalf("%d lines at the limit, want %d", got, round+limit)
		}
		check.NoError(t, l.Put(row{"b", -round}))
		expect(t, l, "{\"k\":\"a\",\"v\":1}\n{\"k\":\"b\",\"v\":"+strconv.Itoa(-round)+"}\n", row{"a", 1}, row{"b", -round})
	}
}

// A directory in place of the temporary file makes compaction fail, as a full disk does.
func TestOpenContinuesTheOldFileIfCompactionFails(t *testing.T) {
	dir := t.TempDir()
	check.NoError(t, os.MkdirAll(filepath.Join(dir, "log.new", "blocked"), 0o700))
	const old = "{\"k\":\"a\",\"v\":1}\n{\"k\":\"to"
	l := open(t, dir, old, nil)
	check.NoError(t, errors.Join(l.Put(row{"b", 1}), l.Put(row{"c", 1})))
	expect(t, l, old+"\n{\"k\":\"b\",\"v\":1}\n{\"k\":\"c\",\"v\":1}\n", row{"a", 1}, row{"b", 1}, row{"c", 1})
	for v := range 2 * compactionSlack {
		check.NoError(t, l.Put(row{"c", v}))
	}
}

func TestAFailedWriteChangesNothing(t *testing.T) {
	l := open(t, t.TempDir(), "", nil)
	writable := l.file
	var err error
	l.file, err = l.root.Open("log")
	check.NoError(t, err)
	if err := l.Put(row{"a", 1}); err == nil {
		t.Error("Put succeeded on a read-only file")
	}
	expect(t, l, "")
	check.NoError(t, l.file.Close())
	l.file = writable
	check.NoError(t, l.Put(row{"a", 1}))
	expect(t, l, "\n{\"k\":\"a\",\"v\":1}\n", row{"a", 1})
}

func TestOpenErrors(t *testing.T) {
	dir := t.TempDir()
	if _, err := Open[row](filepath.Join(dir, "missing"), "log", nil); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing directory: %v", err)
	}
	check.NoError(t, os.Mkdir(filepath.Join(dir, "log"), 0o700))
	if _, err := Open[row](dir, "log", nil); !errors.Is(err, fs.ErrExist) || !strings.HasPrefix(err.Error(), filepath.Join(dir, "log")+": ") {
		t.Errorf("a directory in place of the file: %v", err)
	}
}

func TestAClosedLogReturnsErrors(t *testing.T) {
	l := open(t, t.TempDir(), "", nil)
	check.NoError(t, l.Close())
	_, rootErr := l.Root().Stat(".")
	for _, err := range []error{l.Put(row{"a", 1}), l.Sync(), rootErr} {
		if !errors.Is(err, fs.ErrClosed) {
			t.Errorf("got %v, want ErrClosed", err)
		}
	}
}

func TestOpenDoesNotRewriteACompactFile(t *testing.T) {
	const text = `{"k":"a","v":1}` + "\n"
	dir := t.TempDir()
	check.NoError(t, os.WriteFile(filepath.Join(dir, "first"), []byte(text), 0o600))
	check.NoError(t, os.Link(filepath.Join(dir, "first"), filepath.Join(dir, "log")))
	l, err := Open[row](dir, "log", nil)
	check.NoError(t, err)
	check.NoError(t, errors.Join(l.Put(row{"b", 1}), l.Close()))
	if got, _ := os.ReadFile(filepath.Join(dir, "first")); string(got) != text+`{"k":"b","v":1}`+"\n" {
		t.Errorf("the original file contains %q", got)
	}
}

func TestOpenCompactsAFileWithASingleFlaw(t *testing.T) {
	const a, b = `{"k":"a","v":1}` + "\n", `{"k":"b","v":1}` + "\n"
	for _, text := range []string{b + a, a + a + b, a + "\n" + b, a + b + `{"k":"c"}` + "\n", a + strings.TrimSpace(b), "\ufeff" + a + b} {
		expect(t, open(t, t.TempDir(), text, nil), a+b, row{"a", 1}, row{"b", 1})
	}
	upgraded := open(t, t.TempDir(), `{"k":"a","v":2}`+"\n", func(r row) row { return row{r.K, 1} })
	expect(t, upgraded, a, row{"a", 1})
}

func TestALineMayBeLongerThanTheBuffer(t *testing.T) {
	long := strings.Repeat("0123456789", readSize/4)
	text := `{"k":"` + long + `","v":1}` + "\n" + `{"k":"a","v":2}` + "\n"
	expect(t, open(t, t.TempDir(), text, nil), text, row{long, 1}, row{"a", 2})
}

func TestQueuedRecordsAreWrittenInOrderBySyncOrPut(t *testing.T) {
	l, err := Open[row](t.TempDir(), "log", nil)
	check.NoError(t, err)
	defer l.Close()
	check.NoError(t, l.Queue(row{"a", 1}))
	expect(t, l, "", row{"a", 1})
	check.NoError(t, l.Put(row{"a", 2}))
	check.NoError(t, l.Queue(row{"a", 3}))

	writable := l.file
	l.file, err = l.Root().Open("log")
	check.NoError(t, err)
	if l.Sync() == nil {
		t.Error("Sync succeeds although it cannot write the queue")
	}
	check.NoError(t, l.file.Close())
	l.file = writable
	check.NoError(t, l.Sync())
	expect(t, l, `{"k":"a","v":1}
{"k":"a","v":2}

{"k":"a","v":3}
`, row{"a", 3})
}
