package shared

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAFileWithZerosIsDamagedOrForeign(t *testing.T) {
	const head = "zyre map 1 x\n"
	zeros := strings.Repeat("\x00", 4096)
	record := string(appendRecord(nil, []byte(recordStart+"SET a\n\n")))
	for name, c := range map[string]struct {
		text     string
		messages int
		err      string
	}{
		"one zero":            {"\x00", 0, ""},
		"only zeros":          {zeros, 0, ""},
		"torn first line":     {head[:5] + zeros, 0, ""},
		"zero tail":           {head + record + zeros, 1, ""},
		"first block is lost": {zeros + record + record, 2, ""},
		"disk image":          {zeros + "CD001", 0, "begins with zeros"},
		"another map":         {"zyre map 1 y\n" + zeros + record, 0, "choose another file"},
	} {
		path := filepath.Join(t.TempDir(), "x.map")
		hosttest.WriteFile(t, path, c.text)
		f, stored, err := openFile(path, "x")
		if err != nil || c.err != "" {
			if c.err == "" || err == nil || !strings.Contains(err.Error(), c.err) {
				t.Errorf("%s: got %v, want %q", name, err, c.err)
			}
			continue
		}
		f.close()
		if !stored.Damaged || len(stored.Messages) != c.messages || stored.Size != int64(len(c.text)) {
			t.Errorf("%s: got %+v", name, stored)
		}
	}
}

func TestTheSizeOfAZeroedFileIsLimited(t *testing.T) {
	path := filepath.Join(t.TempDir(), "x.map")
	hosttest.WriteFile(t, path, "")
	for _, size := range []int64{32 << 20, 32<<20 + 1} {
		if err := os.Truncate(path, size); err != nil {
			t.Fatal(err)
		}
		f, _, err := openFile(path, "x")
		if err == nil {
			f.close()
		}
		if (err == nil) != (size == 32<<20) {
			t.Errorf("%d bytes: %v", size, err)
		}
	}
}
