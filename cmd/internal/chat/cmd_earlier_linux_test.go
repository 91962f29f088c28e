//go:build long

package chat

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// export runs the guide's export, and returns its exit code and output.
func (d desk) export(state string) (int, string) {
	null := check.Must(os.Open(os.DevNull))
	defer null.Close()
	run := clitest.Start(d.t, null, d.args("--state", state)...)
	return run.Exit(), run.Stdout.String() + run.Stderr.String()
}

func TestTheTerminalShowsTheEarlierHistoryAndAScriptDoesNot(t *testing.T) {
	long.Only(t)
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	state := string(d.store)
	secret := "--secret-file=" + clitest.WriteFile(t, "secret", passphrase)
	clitest.Execute(t, "alarm 4471\n", d.args("--state", state)...)
	levels := `{"CHAT":"all"}` + "\n"
	check.NoError(t, os.WriteFile(filepath.Join(state, "open", formats.ChatLevels), []byte(levels), 0o600))
	_, stdout, stderr := clitest.Execute(t, "/search alarm\nthe present\n", d.args("--state", state, secret)...)
	check.Equal(t, "a script finds it", strings.Contains(stdout+stderr, "4471"), false)

	for _, screen := range []string{"--lines", "--lines=false"} {
		ann := onTerminal(t, 200, clitest.OnLoopback(d.port, "chat", secret, screen)...)
		ann.want("4471")
		ann.want("above: earlier history")
		keys(t, ann.user, "/search alarm\r")
		ann.want("(earlier)")
		ann.interrupt()
	}
	clitest.WantFile(t, filepath.Join(check.Must(ReadLastRun(state)).Dir, formats.ChatLevels), levels)

	d.key("--open", "--no-history", secret) // the export must not repeat this flag
	code, output := d.export(state)
	check.Equal(t, "exit code of the export", code, cli.ExitOK)
	check.Equal(t, "it has the present mesh", strings.Contains(output, "the present"), true)
	check.Equal(t, "it has the earlier one", strings.Contains(output, "4471"), false)
	code, output = d.export(t.TempDir())
	check.Equal(t, "exit code of an export of the wrong mesh", code, cli.ExitOK)
	check.Equal(t, "it has the remedy", strings.Contains(output, "--state "+state), true)
}

func TestTheMenuEntryAndTheLoginItemStayEncrypted(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	homes := t.TempDir()
	moveIn := func(user string) (secretFlag string) {
		d.store = passphraseStore(filepath.Join(homes, user, "chat"))
		t.Setenv(clitest.DefaultChatState, string(d.store))
		return "--secret-file=" + filepath.Join(homes, user, "secret")
	}
	secret := moveIn("ann")
	check.NoError(t, os.Rename(filepath.Dir(clitest.WriteFile(t, "secret", passphrase)), filepath.Join(homes, "ann")))
	wantResult(t, cli.ExitOK, "starts at login", d.args("--autostart=on", secret)...)
	check.NoError(t, d.login().replaceArg(secret, secret)) // the window puts it last
	key := d.key("--open")
	code, _ := d.export(string(d.store))
	check.Equal(t, "exit code of an empty export of the right mesh", code, cli.ExitOK)

	for _, flag := range []string{"--secret-file=", allowAny} {
		public := d.start("--open", flag)
		check.Equal(t, "refuses to replace the login item", strings.Contains(d.ask("autostart", "on"), "encrypted chat starts"), true)
		public.Interrupt()
	}

	before := d.login()
	check.NoError(t, os.Rename(filepath.Join(homes, "ann"), filepath.Join(homes, "Ann Lee")))
	moved := moveIn("Ann Lee")
	check.Equal(t, "the menu entry has the file", strings.Contains(strings.Join(check.Must(ReadLastRun(string(d.store))).Flags, " "), moved), true)
	check.Equal(t, "key at login", d.key("--background", secret), key)
	check.Equal(t, "the login item has the file", d.login().Has(moved), true)
	check.Equal(t, "the old item remains", before.Has(), false)
}

func TestQuitWarnsOfAFileThatNobodyHas(t *testing.T) {
	ann := onTerminal(t, 200, clitest.OnLoopback(clitest.Port(t), "chat", "--lines", "--state=")...)
	ann.want("You are")
	keys(t, ann.user, "/file "+clitest.WriteFile(t, "plan.txt", "x")+"\r")
	ann.want("can download")
	ann.interrupt()
	ann.want("Files that nobody has downloaded: 1.")
}
