//go:build long && unix

package main

import (
	"context"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// A derivedName is a name that a command uses although no argument has it.
type derivedName struct {
	command string
	name    string // in the working directory; a final slash means a directory
	setup   string // a command that runs before the link arrives
	// isAvoided means that the command replaces the link, does without the file, or fails in its own words.
	isAvoided bool
}

const (
	inboxCommand   = "inbox --box b.db"
	collectCommand = "log collect --db log.db"
	rotateCommand  = "log rotate --db log.db old.db"
	keepCommand    = "map keep m --file m.map"
	postCommand    = "post ann hi --box b.db"
	rosterCommand  = "roster init office --roster r"
	voteCommand    = "lease vote door"
)

var derivedNames = []derivedName{
	{command: "keygen ann", name: "ann_secret"},
	{command: "man .", name: "zyre-call.1"},
	{command: "call job --each --allow-empty --with r --return out", name: "zyre-results/", setup: "man r"},
	{command: "roster init office --roster .", name: "key_secret", isAvoided: true},
	{command: "roster add bob --roster r --out bob", name: "r/roster.lock", setup: rosterCommand},
	{command: "inventory --keep fleet --roster r", name: "fleet.lock", setup: rosterCommand},
	{command: "inventory --keep fleet --roster r --json", name: "fleet.new", setup: rosterCommand, isAvoided: true},
	{command: "tester cluster --scenario renumber --trace .", name: "renumber.trace"},

	{command: inboxCommand, name: "b.db.lock"},
	{command: inboxCommand, name: "b.db-wal", isAvoided: true},
	{command: inboxCommand, name: "b.db-shm", isAvoided: true},
	{command: inboxCommand, name: "b.db-journal", isAvoided: true},
	{command: inboxCommand, name: "b.db.error", isAvoided: true},
	{command: inboxCommand, name: "b.db.recovering/"},
	{command: postCommand, name: "b.db.lock"},
	{command: postCommand, name: "b.db.post.lock"},
	{command: postCommand, name: "b.db-wal", setup: inboxCommand},

	{command: collectCommand, name: "log.db.lock", isAvoided: true},
	{command: collectCommand, name: "log.db-wal", isAvoided: true},
	{command: collectCommand, name: "log.db-shm", isAvoided: true},
	{command: collectCommand, name: "log.db-journal", isAvoided: true},
	{command: collectCommand, name: "log.db-spool", isAvoided: true},
	{command: collectCommand, name: "log.db.recovering/", setup: collectCommand, isAvoided: true},
	{command: collectCommand + " --http 127.0.0.1:0", name: "log.db-page.token", isAvoided: true},
	{command: rotateCommand, name: "log.db-rotate", setup: collectCommand},
	{command: rotateCommand, name: "old.db-wal", setup: collectCommand, isAvoided: true},

	{command: keepCommand, name: "m.map.lock"},
	{command: keepCommand, name: "m.map.new", isAvoided: true},

	{command: voteCommand, name: "door.lease"},
	{command: voteCommand, name: "door.lease.id", setup: voteCommand},
	{command: voteCommand, name: "door.lease.lock"},
	{command: voteCommand, name: "door.lease.new", isAvoided: true},
	{command: voteCommand, name: "door.lease.record"},
}

func TestNoDerivedNameLeadsThroughAReceivedLink(t *testing.T) {
	for _, row := range derivedNames {
		name, isDir := strings.CutSuffix(row.name, "/")
		targets := []string{"empty", "file", "missing"}
		if isDir {
			targets = []string{"."}
		}
		for _, target := range targets {
			t.Run(row.command+"/"+name+"/"+target, func(t *testing.T) {
				inbox, private := t.TempDir(), t.TempDir()
				hosttest.WriteFiles(t, private, "file", "complete", "recovered") // The last two would finish a recovery.
				hosttest.WriteFile(t, private+"/empty", "")
				before := hosttest.Tree(t, private)
				check.NoError(t, os.Mkdir(inbox+"/tree", 0o700))
				t.Chdir(inbox + "/tree")
				if row.setup != "" {
					code, output := runBriefly(t, row.setup)
					check.Equal(t, "the exit code of the setup: "+output, code, cli.ExitOK)
				}
				receiveLink(t, inbox, "tree/"+name, private+"/"+target)

				code, output := runBriefly(t, row.command)
				check.Equal(t, "the files behind the link", hosttest.Tree(t, private), before)
				isRefused := code != cli.ExitOK && strings.Contains(output, linkRefusal)
				if !isRefused && !row.isAvoided {
					t.Errorf("exit code %d, want a refusal: %s", code, output)
				}
			})
		}
	}
}

func TestAChatDeletesNothingThroughAReceivedLink(t *testing.T) {
	inbox, private := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, private, "file")
	check.NoError(t, os.Chtimes(private+"/file", time.Time{}, time.Now().AddDate(-1, 0, 0)))
	before := hosttest.Tree(t, private)
	check.NoError(t, os.MkdirAll(inbox+"/tree/open", 0o700))
	receiveLink(t, inbox, "tree/open/files", private)
	runBriefly(t, "chat --wait 1s --state "+inbox+"/tree")
	check.Equal(t, "the files behind the link", hosttest.Tree(t, private), before)
}

func TestADerivedNameFollowsTheUsersOwnLink(t *testing.T) {
	inbox, private := t.TempDir(), t.TempDir()
	receiveLink(t, inbox, "tree/other", private)
	t.Chdir(inbox + "/tree")
	for command, name := range map[string]string{"keygen ann": "ann_secret", inboxCommand: "b.db.lock", voteCommand: "door.lease"} {
		hosttest.Symlink(t, private+"/"+name, name)
		code, output := runBriefly(t, command)
		check.Equal(t, command+": "+output, code, cli.ExitOK)
		_, err := os.Stat(private + "/" + name)
		check.NoError(t, err)
	}
}

// isStarted matches what the daemons print once they have opened their files.
var isStarted = regexp.MustCompile(`receives letters|collects at|keeps the map|voting on|READY`)

// interrupter is the output of a command, which it interrupts once that has started.
type interrupter struct {
	*clitest.Output
	interrupt context.CancelFunc
}

func (w interrupter) Write(text []byte) (int, error) {
	if isStarted.Match(text) {
		w.interrupt()
	}
	return w.Output.Write(text)
}

// runBriefly runs a command on loopback, and interrupts it if it is a daemon.
func runBriefly(t *testing.T, command string) (code int, output string) {
	t.Setenv("ZYRE_PORT", "-1")
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	out := interrupter{clitest.NewOutput(), cancel}
	code = clitest.Run(ctx, strings.Fields(command), strings.NewReader(""), out, out)
	return code, out.String()
}
