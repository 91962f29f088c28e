package outfile

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The table of all outputs and stores is in cmd/zyre/outputs_test.go.

func TestMain(m *testing.M) { hosttest.Main(m) }

func writeFiles(t *testing.T, files map[string]string) {
	t.Chdir(t.TempDir())
	for name, content := range files {
		check.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
		check.NoError(t, os.WriteFile(name, []byte(content), 0o600))
	}
}

func TestOutputsAndOtherFilesMayBeReplaced(t *testing.T) {
	files := map[string]string{
		"empty": "", "export": `{"type":"LOG","level":"info"}` + "\n", "csv": "time,level\n", "junit": "<?xml version=\"1.0\"?>\n",
		"html": "<!doctype html>\n", "profile": "\x1f\x8b\x08\x00", "notes": "# notes\n\nsome text\n", "package.json": `{"name":"app","version":"1"}`,
		"roster": "a team", "history.jsonl": "{}\n", "files/report": "text", "export.lock": "", "export.new": "", "zeros": "\x00\x00\x00",
	}
	writeFiles(t, files)
	files["missing"] = ""
	files["missing/below"] = ""
	files[os.DevNull] = ""
	for name := range files {
		check.NoError(t, Check(new(cobra.Command), name, Other))
	}
}

func TestStoresThatAreDamagedEditedOrNotYetCreated(t *testing.T) {
	const entry = "{?{*kr<s(WonyUp5/JSKvpt?^3Bviq]64c$vIsRC ann\r\n"
	writeFiles(t, map[string]string{
		"log.db": "SQLite format 3\x00", "damaged.db": "\x00\x00\x00\x00", "damaged.db-wal": "", "later.map": "zyre map 2 m\n",
		"keyring":     "\ufeff# our keys\r\n\r\n" + entry + "a typo\r\n",
		"spreadsheet": "\"job\"\t\"service\"\t\"input\"\t\"worker\"\n",
	})
	for _, name := range []string{
		"log.db-wal", "log.db-journal", "log.db-SPOOL", "log.db.lock", "log.db.recovering/copy", "log.db-wal.damaged", "damaged.db",
		"damaged.db-wal", "later.map", "keyring", "spreadsheet", ".senders", ".filemq/receipts",
	} {
		if err := Check(new(cobra.Command), name, Other); err == nil || !strings.Contains(err.Error(), "would replace: choose another file") {
			t.Errorf("%s: %v", name, err)
		}
	}
	check.NoError(t, Check(new(cobra.Command), "spreadsheet", JobLog))
}

func TestAreSame(t *testing.T) {
	writeFiles(t, map[string]string{"dir/old": ""})
	check.Equal(t, "two spellings", AreSame("new", "dir/../new"), true)
	check.Equal(t, "an absolute path", AreSame("dir/old", check.Must(filepath.Abs("dir/old"))), true)
	check.Equal(t, "two files", AreSame("new", "dir/new"), false)
	check.Equal(t, "no outputs", AreSame("", ""), false)
}
