//go:build long

package chat

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/roster"
)

const (
	newPassphrase = "the office has chosen these seven words"
	otherWarning  = "but your last chat used the one in "
)

// output runs a chat until it has started, and returns what it has printed.
func (d desk) output(flags ...string) (stdout, stderr string) {
	chat := d.start(flags...)
	chat.Interrupt()
	return chat.Stdout.String(), chat.Stderr.String()
}

func TestAStartWarnsIfItWasGivenAnotherPassphraseThanTheLast(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	old := clitest.WriteFile(t, "old.secret", passphrase+"\n")
	current := clitest.WriteFile(t, "new.secret", newPassphrase+"\n")
	copied := clitest.WriteFile(t, "copy.secret", "  "+newPassphrase)
	second := passphraseStore(t.TempDir())
	check.NoError(t, second.set(passphrase))
	for name, tt := range map[string]struct {
		variable, login string
		flags           []string
		source          string // in the warning; "" if there is none
	}{
		"a script":                   {source: "window.secret (saved by the window)"},
		"a script with a state":      {flags: []string{"--state=STATE"}, source: "window.secret (saved by the window)"},
		"the window's login item":    {flags: []string{"--background", "--secret-file=STATE/window.secret"}, source: "(saved by the window)"},
		"a stale login item":         {login: old, flags: []string{"--background", "--secret-file=" + old}, source: old + " (from the login item)"},
		"a stale variable":           {variable: old, source: old + " (from ZYRE_SECRET_FILE)"},
		"the menu with the variable": {variable: old, flags: []string{"--open"}, source: old + " (from ZYRE_SECRET_FILE)"},
		"a variable with a copy":     {variable: copied},
		"the menu entry":             {flags: []string{"--open"}},
		"a typed file":               {login: old, flags: []string{"--secret-file=" + old}},
		"the saved file, typed":      {flags: []string{"--secret-file=STATE/window.secret"}},
		"a typed background chat":    {flags: []string{"--background", "--secret-file=" + old}},
		"another cluster":            {flags: []string{"--cluster=ops"}},
		"no encryption":              {flags: []string{"--secret-file="}},
		"a second chat":              {flags: []string{"--state=" + string(second)}},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDesk(t)
			check.NoError(t, d.store.set(passphrase))
			if tt.login != "" {
				wantResult(t, cli.ExitOK, "starts at login", d.args("--autostart=on", "--secret-file", tt.login)...)
			}
			d.key("--open", "--secret-file", current)
			t.Setenv("ZYRE_SECRET_FILE", tt.variable)
			for i, flag := range tt.flags {
				tt.flags[i] = strings.Replace(flag, "=STATE", "="+string(d.store), 1)
			}
			stdout, stderr := d.output(tt.flags...)
			check.Equal(t, "a warning in the results", strings.Contains(stdout, otherWarning), false)
			check.Equal(t, "a warning", strings.Contains(stderr, otherWarning), tt.source != "")
			check.Equal(t, "it names both sources", strings.Contains(stderr, tt.source+", "+otherWarning+current), tt.source != "")
			if tt.source != "" {
				_, stderr = d.output(tt.flags...)
				check.Equal(t, "the next start warns too", strings.Contains(stderr, otherWarning+current), true)
			}
		})
	}
}

func TestAScriptUsesThePassphraseFileOfTheLastChat(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	check.Equal(t, "the key before any chat", d.key(), "")
	secret := clitest.WriteFile(t, "new.secret", newPassphrase)
	inbox := filepath.Join(t.TempDir(), "inbox")
	own := d.key("--open", "--secret-file", secret, "--cluster=ops", "--inbox", inbox)
	check.NoError(t, os.RemoveAll(inbox))
	for flag, isEncrypted := range map[string]bool{
		"--name=ci": true, "--state=": true, "--cluster=ops": true,
		"--secret-file=": false, "--cluster=other": false, "--state=" + t.TempDir(): false,
	} {
		check.Equal(t, "encrypted with "+flag, d.key(flag) != "", isEncrypted)
	}
	check.Equal(t, "the key with the chat's state", d.key("--state", string(d.store)), own)
	_, err := os.Stat(inbox)
	check.Equal(t, "--inbox was not repeated", os.IsNotExist(err), true)

	check.NoError(t, os.Remove(secret))
	wantResult(t, cli.ExitUsage, "cannot start your last chat, which was encrypted", d.args()...)
	check.NoError(t, os.Remove(filepath.Join(string(d.store), formats.ChatLastRun)))
	check.Equal(t, "the key once that chat is forgotten", d.key(), "")
}

func TestBothRemediesEndTheWarningOfAnotherPassphrase(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	_, desktop := startDesktop(t)
	current := clitest.WriteFile(t, "new.secret", newPassphrase+"\n")
	for name, settle := range map[string]func(desk){
		"copy": func(d desk) { check.NoError(t, os.WriteFile(d.store.path(), check.Must(os.ReadFile(current)), 0o600)) },
		"run":  func(d desk) { d.key("--open", "--secret-file", d.store.path()) },
	} {
		d := newDesk(t)
		check.NoError(t, d.store.set(passphrase))
		d.key("--open", "--secret-file", current)
		code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(d.port, "chat", "--wait=0s")...)
		check.Equal(t, "exit code of a script", code, cli.ExitOK)
		check.Equal(t, "a warning in its results", strings.Contains(stdout, otherWarning), false)
		check.Equal(t, "a warning", strings.Contains(stderr, "zyre: warning: This chat uses the passphrase in "+d.store.path()), true)
		atLogin := d.start("--background", "--secret-file="+d.store.path())
		check.Equal(t, "the desktop is told", desktop.Await(d.store.path()), true)
		atLogin.Interrupt()

		settle(d)
		for _, flags := range [][]string{{}, {"--open"}} {
			_, stderr = d.output(flags...)
			check.Equal(t, "a warning after "+name, strings.Contains(stderr, otherWarning), false)
		}
	}
}

func TestTheWarningCanBeSettledInAnotherStateDirectory(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	d := newDesk(t)
	own := passphraseStore(t.TempDir())
	check.NoError(t, own.set(passphrase))
	state := "--state=" + string(own)
	d.key("--open", state, "--secret-file", clitest.WriteFile(t, "new.secret", newPassphrase))
	d.key("--open", state)
	_, stderr := d.output(state)
	check.Equal(t, "a warning", strings.Contains(stderr, otherWarning), true)
	d.key("--open", state, "--secret-file", own.path())
	_, stderr = d.output(state)
	check.Equal(t, "a warning after following the advice", strings.Contains(stderr, otherWarning), false)
}

func TestAPersonLearnsThatAVariableOverridesAnotherPassphrase(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	members := t.TempDir()
	check.NoError(t, roster.Init(members, "office"))
	for name, tt := range map[string]struct {
		saved string
		flags []string
		want  bool
	}{
		"another passphrase":  {newPassphrase, []string{"--open"}, true},
		"the same passphrase": {passphrase, []string{"--open"}, false},
		"none is saved":       {"", []string{"--open"}, false},
		"a script":            {newPassphrase, nil, false},
		"a roster":            {newPassphrase, []string{"--open", "--roster", members}, false},
	} {
		d := newDesk(t)
		if tt.saved != "" {
			check.NoError(t, d.store.set(tt.saved))
		}
		t.Setenv("ZYRE_SECRET_FILE", clitest.WriteFile(t, "secret", passphrase))
		_, stderr := d.output(tt.flags...)
		check.Equal(t, name, strings.Contains(stderr, "decides who may join"), tt.want)
		check.Equal(t, "a first chat is compared with the last", strings.Contains(stderr, otherWarning), false)
	}
}

func TestWhichChatsHaveSecurityOfTheirOwn(t *testing.T) {
	for flag, want := range map[string]bool{"--secret-file=/a/window.secret": false, "--secret-file=/a/office.secret": true, "--allow=/a": true} {
		check.Equal(t, flag, LastRun{IsEncrypted: true, Flags: []string{flag}}.hasOwnSecurity(), want)
	}
	check.Equal(t, "an unencrypted chat", LastRun{}.hasOwnSecurity(), false)
}

func TestOnlyARegularFileIsKnownToContainAPassphrase(t *testing.T) {
	file := clitest.WriteFile(t, "secret", passphrase)
	pipe := filepath.Join(t.TempDir(), "pipe")
	check.NoError(t, syscall.Mkfifo(pipe, 0o600))
	for path, want := range map[string]bool{file: true, file + ".missing": false, pipe: false, "/proc/self/root" + file: false} {
		check.Equal(t, path, containsPassphrase(path, passphrase), want)
	}
}
