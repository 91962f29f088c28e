package cli

import (
	"bytes"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/roster"
)

// sudoFrom imitates sudo, called by a user with a new home directory. It returns that user's roster directory.
func sudoFrom(t *testing.T) string {
	t.Helper()
	home := t.TempDir()
	name := "ann"
	if me, err := user.Current(); err == nil { // SUDO_HOME must win over the home of a user who exists.
		name = me.Username
	}
	t.Setenv("SUDO_USER", name)
	t.Setenv("SUDO_HOME", home)
	return filepath.Join(configIn(home), "zyre", "roster")
}

func TestSudoDoesNotLeaveTheRosterOfItsUser(t *testing.T) {
	dir := sudoFrom(t)
	_, err := meshFlags(t, "").security.Security(true)
	check.NoError(t, err) // that user has no roster yet
	server, cmd := OpenServer{Address: ":5670"}, meshFlags(t, "").security.cmd
	check.NoError(t, server.Refuse(cmd))
	check.NoError(t, roster.Init(dir, "ann"))
	check.Equal(t, "an open server is refused", server.Refuse(cmd) != nil, true)

	for line, isRefused := range map[string]bool{
		"": true, "--insecure": true, "--known k": true,
		"--roster=": false, "--allow any": false, "ZYRE_ROSTER=other": false, "SUDO_USER=": false,
	} {
		t.Run(line, func(t *testing.T) {
			_, err := meshFlags(t, line).security.chooseRoster()
			if (err != nil) != isRefused || isRefused && !strings.Contains(err.Error(), "--roster "+dir) {
				t.Errorf("got %v, want a refusal: %t", err, isRefused)
			}
		})
	}

	for use, isRefused := range map[RosterUse]bool{RosterOnly: true, RosterNew: false} {
		f := meshFlags(t, "")
		f.security.Use = use
		_, err := f.RosterDir()
		check.Equal(t, "whether a command about the roster is refused", err != nil, isRefused)
	}

	check.NoError(t, roster.Init(DefaultRoster(), "root"))
	defer os.RemoveAll(DefaultRoster())
	if choice, err := meshFlags(t, "").security.chooseRoster(); choice.dir != DefaultRoster() {
		t.Errorf("a target user with a roster gets %+v, %v", choice, err)
	}
	f := meshFlags(t, "")
	f.security.Use = RosterOnly
	check.Equal(t, "the roster that such a user manages", check.Must(f.RosterDir()), DefaultRoster())
}

func TestSudoReportsAHomeThatItCannotRead(t *testing.T) {
	if os.Geteuid() == 0 || runtime.GOOS == "windows" {
		t.Skip("permission bits do not apply")
	}
	sudoFrom(t)
	check.NoError(t, os.Chmod(os.Getenv("SUDO_HOME"), 0))
	defer os.Chmod(os.Getenv("SUDO_HOME"), 0o700)
	f := meshFlags(t, "")
	var stderr bytes.Buffer
	f.security.cmd.SetErr(&stderr)
	if _, err := f.security.Security(true); err != nil || !strings.Contains(stderr.String(), "whether "+os.Getenv("SUDO_USER")+" has a roster") {
		t.Errorf("got %v, and the output %q", err, &stderr)
	}
}
