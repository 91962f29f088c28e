package cli

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/roster"
)

const markedPassphrase = "four long random words"

// newAccount gives the test a home, a network interface that does not exist, and a working directory with the
// passphrase s, the certificate c, the keyring ring and the roster r.
func newAccount(t *testing.T) (home string) {
	home = hosttest.NewHome(t)
	t.Setenv(configVariable, "")
	t.Setenv("ZYRE_INTERFACE", "none0")
	t.Chdir(t.TempDir())
	cert := check.Must(curve.Generate())
	check.NoError(t, errors.Join(os.WriteFile("s", []byte(markedPassphrase), 0o600), cert.Save("c"), cert.SavePublic("ring"), roster.Init("r", "ann")))
	return home
}

// configure returns the error of a command line of meshFlags, whose variables do not outlast it.
func configure(t *testing.T, line string) (err error) {
	t.Run("", func(t *testing.T) {
		f := meshFlags(t, line)
		f.security.cmd.SetErr(io.Discard)
		_, err = f.Config(io.Discard)
	})
	return err
}

// wantLost checks that a command line is refused for the lack of these variables, or runs if there are none.
func wantLost(t *testing.T, line, variables string) {
	t.Helper()
	err := configure(t, line)
	if variables == "" {
		check.NoError(t, err)
		return
	}
	_, isUsage := errors.AsType[*console.UsageError](err)
	if !isUsage || !errors.Is(err, ErrLostSecurity) || !strings.Contains(err.Error(), "although "+variables+" secured") {
		t.Errorf("%q: got %v, want a usage error that names %s", line, err, variables)
	}
}

func TestWhichRunsLeaveAMark(t *testing.T) {
	for line, want := range map[string]string{
		"ZYRE_SECRET_FILE=s":                     "ZYRE_SECRET_FILE",
		"ZYRE_SECRET_FILE=s --insecure":          "ZYRE_SECRET_FILE",
		"ZYRE_ROSTER=r":                          "ZYRE_ROSTER",
		"ZYRE_CERT=c ZYRE_ALLOW=ring":            "ZYRE_ALLOW and ZYRE_CERT",
		"ZYRE_ALLOW=ring --cert c":               "ZYRE_ALLOW",
		"ZYRE_SECRET_FILE=s ZYRE_CLUSTER=lab":    "ZYRE_SECRET_FILE",
		"ZYRE_SECRET_FILE=s --cluster lab":       "",
		"ZYRE_SECRET_FILE=s --interface lo":      "",
		"ZYRE_SECRET_FILE=s ZYRE_TESTER_HOSTS=3": "",
		"ZYRE_SECRET_FILE=missing":               "",
		"ZYRE_SECRET_FILE=s --roster r":          "",
		"ZYRE_ROSTER=r --secret-file s":          "",
		"ZYRE_CERT=c --allow ring":               "",
		"ZYRE_ALLOW=any":                         "",
		"--secret-file s":                        "",
	} {
		t.Run(line, func(t *testing.T) {
			newAccount(t)
			check.Equal(t, "fails", configure(t, line) != nil, strings.HasSuffix(line, "missing"))
			wantLost(t, "", want)
		})
	}
}

func TestWhichRunsAMarkStops(t *testing.T) {
	newAccount(t)
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	check.NoError(t, configure(t, "ZYRE_ROSTER=r --cluster a/b"))
	for line, want := range map[string]string{
		"":                               "ZYRE_SECRET_FILE",
		"ZYRE_SECRET_FILE=":              "ZYRE_SECRET_FILE",
		"ZYRE_ALLOW=any":                 "ZYRE_SECRET_FILE",
		"--known k":                      "ZYRE_SECRET_FILE",
		"XDG_CONFIG_HOME=/elsewhere":     "ZYRE_SECRET_FILE",
		"-i lo --peer tcp://192.0.2.1:1": "ZYRE_SECRET_FILE",
		"--cluster a/b":                  "ZYRE_ROSTER",
		"ZYRE_CLUSTER=a/b":               "ZYRE_ROSTER",
		"--cluster other":                "",
		"--insecure":                     "",
		"ZYRE_INSECURE=true":             "",
		"--allow any":                    "",
		"--interface lo":                 "",
		"ZYRE_TESTER_HOSTS=3":            "",
		"--secret-file s":                "",
		"--roster r":                     "",
	} {
		wantLost(t, line, want)
	}
	check.Equal(t, "--insecure gives up more than the mark", meshFlags(t, "--insecure").HasInsecureFlag(), false)
	check.Equal(t, "on loopback", meshFlags(t, "--insecure -i lo").HasInsecureFlag(), true)
	check.Equal(t, "in a secure mesh", meshFlags(t, "--insecure --secret-file s").HasInsecureFlag(), true)
}

func TestANewRosterLeavesAMark(t *testing.T) {
	for line, want := range map[string]string{"ZYRE_ROSTER=r": "ZYRE_ROSTER", "ZYRE_ROSTER=r -i lo": "", "--roster r": ""} {
		t.Run(line, func(t *testing.T) {
			newAccount(t)
			t.Run("", func(t *testing.T) { meshFlags(t, line).MarkNewRoster("r") })
			wantLost(t, "", want)
		})
	}
}

func TestAMarkStopsAServerOutsideTheMesh(t *testing.T) {
	newAccount(t)
	refuse := func(address string) error { return OpenServer{Address: address}.Refuse(meshFlags(t, "").security.cmd) }
	check.NoError(t, refuse(":5670"))
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	check.NoError(t, refuse("127.0.0.1:5670"))
	check.Equal(t, "is refused", refuse(":5670") != nil, true)
}

func TestTheConfigurationDirectoryCountsIfItLedToARoster(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("this system ignores " + configVariable)
	}
	home, elsewhere := newAccount(t), t.TempDir()
	check.NoError(t, roster.Init(rosterIn(configIn(home)), "ann"))
	check.NoError(t, configure(t, configVariable+"="+configIn(home)))
	check.NoError(t, configure(t, ""))
	check.NoError(t, os.RemoveAll(rosterIn(configIn(home))))
	check.NoError(t, configure(t, configVariable+"="+elsewhere))
	wantLost(t, "", "")

	check.NoError(t, roster.Init(rosterIn(elsewhere), "ann"))
	check.NoError(t, configure(t, configVariable+"="+elsewhere))
	wantLost(t, "", configVariable)

	bench := meshFlags(t, "")
	bench.security.cmd.Use = "bench" // It uses no default roster in any environment.
	check.NoError(t, bench.security.refuseAccident())
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	check.Equal(t, "bench obeys other marks", errors.Is(bench.security.refuseAccident(), ErrLostSecurity), true)
}

func TestTheMarkIsWrittenOnceAndCanBeRemoved(t *testing.T) {
	home := newAccount(t)
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	check.NoError(t, configure(t, "ZYRE_ROSTER=r")) // another unit of the same user
	_, dir, _ := strings.Cut(configure(t, "").Error(), "remove the directory ")
	check.Equal(t, "the mark", dir, filepath.Join(configIn(home), "zyre", "secured"))
	check.Equal(t, "its content", hosttest.Tree(t, dir), "ZYRE_ROSTER= ZYRE_SECRET_FILE=")

	past := time.Unix(1e9, 0)
	check.NoError(t, os.Chtimes(dir, past, past))
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	check.NoError(t, configure(t, "ZYRE_ROSTER=r"))
	check.Equal(t, "the time of the last write", check.Must(os.Stat(dir)).ModTime().Unix(), past.Unix())

	hosttest.WriteFile(t, filepath.Join(dir, ".DS_Store"), "")
	wantLost(t, "", "ZYRE_ROSTER and ZYRE_SECRET_FILE")
	check.NoError(t, os.RemoveAll(dir))
	wantLost(t, "", "")
}

func TestAMarkThatCannotBeWrittenStopsNothing(t *testing.T) {
	home := newAccount(t)
	hosttest.WriteFile(t, filepath.Join(configIn(home), "zyre"), "") // Modes would not stop root.
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	wantLost(t, "", "")

	missing := filepath.Join(home, "nonexistent")
	hosttest.SetHome(t, missing)
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	check.Equal(t, "the home was not created", errors.Is(os.Remove(missing), os.ErrNotExist), true)
}

func TestSudoSeesTheMarkOfItsUser(t *testing.T) {
	home := newAccount(t)
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	hosttest.NewHome(t)
	t.Chdir(home) // Without sudo, the other home is "", which must not mean the working directory.
	wantLost(t, "", "")
	t.Setenv("SUDO_HOME", home)
	wantLost(t, "SUDO_USER=ann", "ZYRE_SECRET_FILE")
}

func TestAPersonMayOpenTheMeshWithAnEmptyFlag(t *testing.T) {
	newAccount(t)
	check.NoError(t, configure(t, "ZYRE_SECRET_FILE=s"))
	for line, want := range map[string]string{
		"":                           "refused",
		"--secret-file=":             "[--insecure=true]",
		"--secret-file= -i lo":       "[]",
		"--roster= --secret-file s":  "[]",
		"--secret-file= --cluster a": "[--insecure=true]",
	} {
		f := meshFlags(t, line)
		f.SetShowsOpen(true)
		got := "refused"
		if _, err := f.Config(io.Discard); err == nil {
			got = fmt.Sprint(f.Repeat(func(name string) bool { return name == "insecure" }))
		}
		check.Equal(t, "the flags that repeat "+line, got, want)
	}
}
