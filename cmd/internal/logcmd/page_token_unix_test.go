//go:build unix

package logcmd

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTheCollectorsOwnToken(t *testing.T) {
	const known = "0123456789abcdef0123456789abcdef"
	const beside, inState = "log.db" + formats.TokenSuffix, "state/" + tokenName
	write := func(text string, mode os.FileMode) func() error {
		return func() error {
			check.NoError(t, os.WriteFile(beside, []byte(text), mode))
			return os.Chmod(beside, mode)
		}
	}
	block := func() error { return os.Mkdir(beside, 0o700) } // Unlike a read-only directory, this stops root too.
	for name, c := range map[string]struct {
		db, state string
		prepare   func() error
		file      string // where the token is kept; empty if nowhere
		warning   string
	}{
		"SQLite":                   {db: "log.db", file: beside},
		"SQLite in a service":      {db: "log.db", state: "state", file: beside},
		"a link to the log":        {db: "link", prepare: func() error { return os.Symlink("log.db", "link") }, file: beside},
		"PostgreSQL in a service":  {state: "state:other", file: inState},
		"PostgreSQL":               {file: "CONFIG/zyre/" + tokenName},
		"unwritable in a service":  {db: "log.db", state: "state", prepare: block, file: inState},
		"unwritable":               {db: "log.db", prepare: block, warning: "cannot save"},
		"missing state directory":  {state: "none", warning: "cannot save"},
		"empty":                    {db: "log.db", prepare: write("", 0o600), file: beside, warning: "replacing"},
		"zeros":                    {db: "log.db", prepare: write(strings.Repeat("\x00", 33), 0o600), file: beside, warning: "replacing"},
		"readable by other users":  {db: "log.db", prepare: write(known, 0o644), file: beside, warning: "replacing"},
		"a link in place of token": {db: "log.db", prepare: func() error { return os.Symlink("log.db", beside) }, warning: "not a regular file"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			t.Chdir(dir)
			hosttest.SetHome(t, dir)
			c.file = strings.Replace(c.file, "CONFIG", check.Must(os.UserConfigDir()), 1)
			t.Setenv(envState, c.state)
			check.NoError(t, os.Mkdir("state", 0o700))
			if c.prepare != nil {
				check.NoError(t, c.prepare())
			}
			var warnings strings.Builder
			log := slog.New(slog.NewTextHandler(&warnings, nil))
			first := ownToken(c.db, log)
			if got := warnings.String(); !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") || strings.Contains(got, first.text) {
				t.Errorf("warnings %q, want %q", got, c.warning)
			}
			if len(first.text) < minToken || first.text == known {
				t.Errorf("the token is %q", first.text)
			}
			check.Equal(t, "survives a restart", ownToken(c.db, log) == first, c.file != "")
			if c.file == "" {
				check.Equal(t, "file", first.file, "")
				return
			}
			if !filepath.IsAbs(first.file) || !strings.HasSuffix(first.file, filepath.Join("/", c.file)) {
				t.Errorf("the token is in %s, want %s", first.file, c.file)
			}
			check.Equal(t, "mode", check.Must(os.Stat(first.file)).Mode(), 0o600)
		})
	}
}

func TestATokenThatAnotherUserHasChosenIsNotUsed(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("needs root, to create another user's file")
	}
	db := filepath.Join(t.TempDir(), "log.db")
	check.NoError(t, os.Chmod(filepath.Dir(db), os.ModeSticky|0o777))
	check.NoError(t, os.WriteFile(db+formats.TokenSuffix, []byte("chosen-by-another-user"), 0o600))
	check.NoError(t, os.Chown(db+formats.TokenSuffix, 61002, 61002))
	if token := ownToken(db, slog.New(slog.DiscardHandler)); token.text == "chosen-by-another-user" || token.file != "" {
		t.Errorf("got %+v", token)
	}
}
