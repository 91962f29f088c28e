package fileguard

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// TestReleasedBytes replays scripts whose output was recorded with the code of release 0.2.0.
// The output of a command is what it did to the file. Never run this test with -rewrite.
func TestReleasedBytes(t *testing.T) {
	enginetest.Run(t, "testdata/released-*.txt", func(t *testing.T) func(string) string {
		p := &player{path: filepath.Join(t.TempDir(), "receipts")}
		t.Cleanup(func() { p.receipts.Close() })
		return func(command string) string {
			before, _ := os.ReadFile(p.path)
			p.do(enginetest.Read(t, command))
			after, _ := os.ReadFile(p.path)
			return describeChange(string(before), string(after))
		}
	})
}

type player struct {
	path     string
	receipts *Receipts
}

func (p *player) do(l *enginetest.Line) {
	var err error
	switch verb := l.Word(); verb {
	case "open":
		p.receipts, err = Open(filepath.Dir(p.path), "receipts", map[string]filemq.SHA256{"known": {0xab}})
	case "crash": // leaves the given bytes at the end of the file
		text, _ := os.ReadFile(p.path)
		err = errors.Join(p.receipts.Close(), os.WriteFile(p.path, append(text, l.Text()...), 0o600))
	case "block-compaction":
		err = os.MkdirAll(p.path+".new/blocked", 0o700)
	case "put":
		err = p.receipts.Put(Receipt{Name: l.Text(), Sender: l.Text(), SHA256: l.Text(), Before: l.Text()})
	case "update": // changes the digest of a receipt many times
		r := p.receipts.Get(l.Text())
		for i := range l.Number() {
			r.SHA256 = strconv.Itoa(i)
			err = errors.Join(err, p.receipts.Put(r))
		}
	default:
		l.Fail("unknown command %q", verb)
	}
	l.Check(err)
}

// describeChange sorts the lines of a compacted file, because releases wrote them in random order.
func describeChange(before, after string) string {
	added, isAppended := strings.CutPrefix(after, before)
	switch {
	case !isAppended:
		return "compacted to\n" + strings.Join(slices.Sorted(strings.Lines(after)), "")
	case added == "":
		return "unchanged"
	case len(added) > 1000:
		return fmt.Sprintf("appended %d lines, %d bytes", strings.Count(added, "\n"), len(added))
	}
	return "appended " + strconv.Quote(added)
}
