//go:build long && linux

package main

import (
	"bytes"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// An output is a file that a command writes. OUT in its arguments stands for the path, and DIR for a
// directory in which that is the file inDir.
type output struct {
	command, flag string
	args          string
	inDir         string
	own           string // the store that it may replace
	canRepeat     bool   // it is quick enough to run twice
	onlyCreates   bool   // it refuses every existing file
}

var outputs = []output{
	{command: "log export", args: "--db source.db OUT", canRepeat: true},
	{command: "log export", args: "--db source.db --csv OUT", canRepeat: true},
	{command: "log rotate", args: "--db source.db OUT", onlyCreates: true},
	{command: "keygen", args: "OUT", onlyCreates: true},
	{command: "keygen", args: "--passphrase OUT", onlyCreates: true},
	{command: "man", args: "DIR", inDir: "zyre-call.1", canRepeat: true},
	{command: "call", flag: "junit", args: "job --each --allow-empty --interface lo --junit OUT", canRepeat: true},
	{command: "call", flag: "joblog", args: "job --each --allow-empty --interface lo --joblog OUT", own: "job log", canRepeat: true},
	{command: "bench", flag: "cpu-profile", args: "rtt 1 1 --cpu-profile OUT"},
	{command: "tester sim", flag: "trace", args: "--seed 1 --nodes 2 --duration 1s --trace OUT", own: "trace", canRepeat: true},
	{command: "tester swarm", flag: "trace", args: "--trace OUT", own: "trace"},
	{command: "tester run", flag: "trace", args: "plan.yaml --interface lo --trace OUT", own: "trace"},
	{command: "tester run", flag: "html", args: "plan.yaml --interface lo --html OUT"},
	{command: "tester cluster", flag: "trace", args: "--scenario renumber --trace DIR", inDir: "renumber.trace", own: "trace"},
	{command: "tester app", flag: "html", args: "--html OUT -- true"},
	{command: "tester app", flag: "dir", args: "--dir DIR -- true", inDir: "faults.plan", own: "fault plan"},
	{command: "tester show", flag: "svg", args: "source.trace --pair na,nb --svg OUT", canRepeat: true},
}

// A storedFile is a store in the sample of the last release, or one that the test adds.
type storedFile struct {
	name, path string
	content    string // if the sample lacks it
	byPlace    bool   // it has no format of its own, so a hard link elsewhere is not recognized
}

var storedFiles = []storedFile{
	{name: "log", path: "mesh.db"},
	{name: "write-ahead log", path: "mesh.db-wal", content: "\x37\x7f\x06\x82"},
	{name: "shared memory", path: "mesh.db-shm", content: "\x18\xe2\x2d\x00"},
	{name: "spool", path: "mesh.db-spool", content: "zyre log spool 1\n"},
	{name: "page token", path: "mesh.db-page.token", content: "0123456789abcdef0123456789abcdef\n"},
	{name: "damaged copy", path: "mesh.db.damaged", content: "\x00\x00", byPlace: true},
	{name: "box", path: "sender.db"},
	{name: "lock", path: "sender.db.lock", byPlace: true},
	{name: "map", path: "lobby.map"},
	{name: "voter", path: "a.lease"},
	{name: "voter ID", path: "a.lease.id"},
	{name: "voter of a lease with a record", path: "c.lease", content: "7 7 {0F1E2D3C-4B5A-6978-8796-A5B4C3D2E1F0}\n"},
	{name: "lease record", path: "a.lease.record", content: "zyre record 1\n"},
	{name: "damaged lease record", path: "b.lease.record", content: "\x00\x00", byPlace: true},
	{name: "node ID", path: "ann.id"},
	{name: "public key", path: "ann"},
	{name: "secret key", path: "ann_secret"},
	{name: "TLS key", path: "key.pem", content: "-----BEGIN PRIVATE KEY-----\n"},
	{name: "publisher key", path: ".config/zyre/publish.key"},
	{name: "keyring", path: "keyring"},
	{name: "known peers", path: "known"},
	{name: "passphrase", path: "secret"},
	{name: "chosen passphrase", path: "chosen", content: "the words of a passphrase\n"},
	{name: "roster", path: "office/roster"},
	{name: "roster owner", path: "office/owner"},
	{name: "signing key", path: "office/signing.key"},
	{name: "member addresses", path: "office/.addresses"},
	{name: "invitations", path: "fleet/depot/.invitations"},
	{name: "file journal", path: "inbox/.filemq/journal"},
	{name: "partial file", path: "inbox/.filemq/part/1.data", content: "anything", byPlace: true},
	{name: "receipts", path: "inbox/.senders"},
	{name: "mirror receipts", path: "filemq/copy/.filemq/receipts"},
	{name: "accepted publications", path: "inbox/.publications-1"},
	{name: "roll-out results", path: "inbox/.results-1"},
	{name: "ledger", path: ".config/zyre/publications-1.json"},
	{name: "roll-out progress", path: ".config/zyre/rollouts-1/*.json"},
	{name: "fleet record", path: "fleet/record.jsonl"},
	{name: "chat identity", path: "chat/open/identity"},
	{name: "chat profile", path: "chat/open/profile.json"},
	{name: "chat history", path: "chat/open/history.jsonl"},
	{name: "chat attachment", path: "chat/open/files/*", byPlace: true},
	{name: "chat archive", path: "chat-dave/open/archive/000001.jsonl"},
	{name: "chat settings", path: ".config/zyre/chat/*/notify.json", byPlace: true},
	{name: "last chat", path: ".config/zyre/chat/last-run.json"},
	{name: "login item", path: ".config/autostart/zyre-chat-*", byPlace: true},
	{name: "chat passphrase", path: "fay/chat/window.secret", byPlace: true},
	{name: "chat receipts", path: "chat-inbox/.chat-received"},
	{name: "guest token", path: "chat/open/web-token"},
	{name: "job log", path: "jobs.tsv"},
	{name: "result index", path: "zyre-results/.zyre-results"},
	{name: "fault plan", path: "faults.plan"},
	{name: "write log", path: ".cache/zyre/snapshots/*.writes-1"},
	{name: "trace", path: "sim.trace"},
}

// enterSample makes a copy of the last release's files the working directory.
func enterSample(t *testing.T) {
	releases := archivesWith(t, "mesh.db")
	t.Chdir(t.TempDir())
	write := func(name string, content []byte) {
		check.NoError(t, os.MkdirAll(path.Dir(name), 0o700))
		check.NoError(t, os.WriteFile(name, content, 0o600))
	}
	for _, entry := range releases[len(releases)-1].entries {
		if entry.FileInfo().Mode().IsRegular() {
			write(entry.Name, entry.content)
		}
	}
	write("source.db", check.Must(os.ReadFile("mesh.db")))
	write("source.trace", check.Must(os.ReadFile("sim.trace")))
	write("plan.yaml", []byte("duration: 1s\nnodes: [{name: a}]\n"))
	for _, s := range storedFiles {
		if s.content != "" {
			write(s.path, []byte(s.content))
		}
	}
	t.Setenv("ZYRE_SECRET_FILE", "chosen")
	t.Setenv("ZYRE_PORT", clitest.Port(t))
}

// run runs the command with its output at file, which must be named inDir if that is set.
func (o output) run(t *testing.T, file string) (code int, stderr string) {
	args := strings.NewReplacer("OUT", file, "DIR", filepath.Dir(file)).Replace(o.command + " " + o.args)
	code, _, stderr = clitest.Execute(t, "", strings.Fields(args)...)
	return code, stderr
}

// newPath returns a path for the output in a new directory.
func (o output) newPath() string {
	name := o.inDir
	if name == "" {
		name = "out"
	}
	return filepath.Join(check.Must(os.MkdirTemp(check.Must(os.Getwd()), "")), name)
}

func (o output) wantRefusal(t *testing.T, s storedFile) {
	matches := check.Must(filepath.Glob(s.path))
	if len(matches) == 0 {
		t.Fatalf("the sample lacks %s", s.path)
	}
	file := check.Must(filepath.Abs(matches[0]))
	before := check.Must(os.ReadFile(file))
	names := []string{o.newPath()}
	check.NoError(t, os.Symlink(file, names[0]))
	if !s.byPlace {
		names = append(names, o.newPath())
		check.NoError(t, os.Link(file, names[1]))
	}
	if o.inDir == "" {
		names = append(names, matches[0])
	}
	want := map[bool]string{true: "exists", false: "which the output would replace"}[o.onlyCreates]
	for _, name := range names {
		code, stderr := o.run(t, name)
		if after, err := os.ReadFile(name); err != nil || !bytes.Equal(after, before) || code == cli.ExitOK || !strings.Contains(stderr, want) {
			t.Fatalf("%s as %s: exit code %d, %v, %d of %d bytes: %s", s.name, name, code, err, len(after), len(before), stderr)
		}
	}
}

func TestNoOutputReplacesAStore(t *testing.T) {
	enterSample(t)
	for _, o := range outputs {
		t.Run(o.command+" "+o.args, func(t *testing.T) {
			for _, s := range storedFiles {
				if s.name != o.own {
					o.wantRefusal(t, s)
				}
			}
			if !o.canRepeat {
				return
			}
			file := o.newPath()
			for range 2 {
				code, stderr := o.run(t, file)
				if info, err := os.Stat(file); code != cli.ExitOK || err != nil || info.Size() == 0 {
					t.Fatalf("over its own output: exit code %d, %v: %s", code, err, stderr)
				}
			}
		})
	}
}

func TestEveryOutputFlagHasARow(t *testing.T) {
	writesFile := regexp.MustCompile("^write .*`(file|directory)`")
	var visit func(cmd *cobra.Command)
	visit = func(cmd *cobra.Command) {
		name := strings.TrimPrefix(cmd.CommandPath(), "zyre ")
		cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
			hasRow := slices.ContainsFunc(outputs, func(o output) bool { return o.command == name && o.flag == f.Name })
			if writesFile.MatchString(f.Usage) && !hasRow {
				t.Errorf("%s --%s has no row in outputs: it must call outfile.Check", name, f.Name)
			}
		})
		for _, sub := range cmd.Commands() {
			visit(sub)
		}
	}
	visit(newRoot())
}
