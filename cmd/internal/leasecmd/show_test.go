package leasecmd

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/lease/record"
	"github.com/zyremesh/go-zyre/internal/lease/recordfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

const holderID = "0123456789ABCDEF0123456789ABCDEF"

// newVoterFile returns the path of a voter's state with a promise for epoch 7.
func newVoterFile(t *testing.T) string {
	return clitest.WriteFile(t, "job.lease", "9 7 "+holderID+"\n")
}

// storeRecord gives a voter a copy from epoch 7, with one frame for each text of lines.
func storeRecord(t *testing.T, file string, texts ...string) {
	f := check.Must(recordfile.Open(file+".record", false, slog.New(slog.DiscardHandler)))
	change := record.Change{Ballot: record.Ballot{Epoch: 7}}
	check.Must(f.Serve(record.Open, change))
	for _, text := range texts {
		change.From = change.To
		change.To = record.Version{Epoch: 7, Offset: change.To.Offset + uint64(len(text))}
		change.Lines = []byte(text)
		check.Must(f.Serve(record.Put, change))
	}
	check.NoError(t, f.Close())
}

func show(t *testing.T, file string, flags ...string) (code int, stdout, stderr string) {
	return clitest.Execute(t, "", append([]string{"lease", "show", "job", "--file", file}, flags...)...)
}

func wantShown(t *testing.T, file, flags, want string) (stderr string) {
	t.Helper()
	code, stdout, stderr := show(t, file, strings.Fields(flags)...)
	if code != cli.ExitOK || stdout != want {
		t.Errorf("with %q: exit code %d, %q, want %q: %s", flags, code, stdout, want, stderr)
	}
	return stderr
}

func wantNotShown(t *testing.T, file, flags, reason string) {
	t.Helper()
	code, stdout, stderr := show(t, file, strings.Fields(flags)...)
	if code != cli.ExitFailure || stdout != "" || !strings.Contains(stderr, reason) {
		t.Errorf("with %q: exit code %d, %q, %q, want a failure with %q", flags, code, stdout, stderr, reason)
	}
}

func TestShowPrintsThePromise(t *testing.T) {
	file := newVoterFile(t)
	wantShown(t, file, "", "this voter last promised epoch 7 to "+holderID+"; that term may have ended\n")
	wantShown(t, file, "--json", `{"epoch":7,"holder":"`+holderID+`"}`+"\n")
	withRecord := clitest.WriteFile(t, "job.lease", "9 7 {01234567-89AB-CDEF-0123-456789ABCDEF}\n")
	wantShown(t, withRecord, "--json", `{"epoch":7,"holder":"`+holderID+`"}`+"\n")

	check.NoError(t, os.Remove(file))
	check.NoError(t, createState(file))
	wantShown(t, file, "", "this voter has made no promise\n")
	wantShown(t, file, "--json", `{"epoch":0}`+"\n")
}

func TestShowReadsTheDefaultFile(t *testing.T) {
	t.Chdir(filepath.Dir(newVoterFile(t)))
	code, stdout, stderr := clitest.Execute(t, "", "lease", "show", "job")
	if code != cli.ExitOK || !strings.Contains(stdout, "epoch 7") {
		t.Errorf("exit code %d, %q, %s", code, stdout, stderr)
	}
	code, _, _ = clitest.Execute(t, "", "lease", "show", "../job")
	check.Equal(t, "exit code for an invalid name", code, cli.ExitUsage)
}

func TestShowPrintsTheRecord(t *testing.T) {
	file := newVoterFile(t)
	storeRecord(t, file, "b\t1\ngone\ttrue\n", "a key\t{\"to\":\"größe\"}\nb\t18446744073709551615\ngone\t\n")
	before := hosttest.Tree(t, filepath.Dir(file))
	warning := wantShown(t, file, "--record", "a key\t{\"to\":\"größe\"}\nb\t18446744073709551615\n")
	check.Equal(t, "the warning", warning, "zyre: this is one voter's copy from epoch 7, offset 66, which may be stale\n")
	wantShown(t, file, "--record --json", `{"key":"a key","value":{"to":"größe"}}`+"\n"+`{"key":"b","value":18446744073709551615}`+"\n")
	check.Equal(t, "the files are unchanged", hosttest.Tree(t, filepath.Dir(file)) == before, true)
}

func TestShowPrintsNoKeysForAnEmptyRecord(t *testing.T) {
	file := newVoterFile(t)
	storeRecord(t, file, "a\t1\n", "a\t\n")
	wantShown(t, file, "--record", "")
	wantShown(t, file, "--record --json", "")
}

// A voter stores whatever a holder sends, which may be a third-party implementation.
func TestShowEscapesControlCharacters(t *testing.T) {
	file := newVoterFile(t)
	storeRecord(t, file, "a\x1b[2J\t\"\u009b\u202e\"\nb\t\x1b[2J\rnot JSON\nc\t3\n")
	for _, format := range []string{"--json=false", "--json"} {
		code, stdout, stderr := show(t, file, "--record", format)
		if code != cli.ExitOK || strings.Count(stdout, "\n") != 3 || strings.ContainsAny(stdout, "\x1b\r\u009b\u202e") {
			t.Errorf("%s: exit code %d, %q, %s", format, code, stdout, stderr)
		}
	}
}

func TestShowExplainsWhatIsMissing(t *testing.T) {
	absent := filepath.Join(t.TempDir(), "absent", "job.lease")
	wantNotShown(t, absent, "", "is not a voter's file")
	wantNotShown(t, absent, "--record", "is not a voter's file")
	check.Equal(t, "the directory was created", exists(filepath.Dir(absent)), false)
	for _, text := range []string{"", "1 2 buy milk\n", strings.Repeat("\x00", 40), strings.Repeat("text\n", 1000)} {
		wantNotShown(t, clitest.WriteFile(t, "notes", text), "", "is not a voter's file")
	}

	file := newVoterFile(t)
	wantNotShown(t, file, "--record", "has no copy of a record")
	storeRecord(t, file) // It was opened, but not filled.
	wantNotShown(t, file, "--record", "has no copy of a record")
}

func TestShowLeavesAnUnusableRecordAlone(t *testing.T) {
	for reason, edit := range map[string]*strings.Replacer{
		"job.lease.record is damaged": strings.NewReplacer("first", "fir\x00t"),
		"newer":                       strings.NewReplacer("zyre record 1", "zyre record 2"),
	} {
		file := newVoterFile(t)
		storeRecord(t, file, "first\t1\n", "second\t2\n")
		content := edit.Replace(string(check.Must(os.ReadFile(file + ".record"))))
		hosttest.WriteFile(t, file+".record", content)
		wantNotShown(t, file, "--record", reason)
		clitest.WantFile(t, file+".record", content)
	}
}

func TestShowReadsTheFilesOfARunningVoter(t *testing.T) {
	t.Parallel()
	port, file := clitest.Port(t), clitest.WriteFile(t, "job.lease", meshtest.PromisedFile)
	hosttest.WriteFile(t, file+".id", holderID)
	voter := clitest.Start(t, nil, clitest.OnLoopback(port, "lease", "vote", "job", "--file", file)...)
	voter.Want("--voter")
	meshtest.ReleasePromises(t, port, holderID)
	node := check.Must(zyre.Start(t.Context(), zyre.Config{Interface: "lo", BeaconPort: check.Must(strconv.Atoi(port)), Discard: true}))
	meshtest.Close(t, node)
	job := check.Must(lease.Open(meshtest.Attach(t, node), "job", lease.Options{Voters: []zyre.ID{check.Must(zre.ParseID(holderID))}}))
	meshtest.Close(t, job)
	term := check.Must(job.Hold(meshtest.Context(t)))
	write := func(n int) error {
		return term.Update(meshtest.Context(t), func(tx *lease.Tx) error {
			tx.Set("a", n)
			tx.Set("b", n)
			return nil
		})
	}
	check.NoError(t, write(0))
	wantShown(t, file, "--json", `{"epoch":2,"holder":"`+node.ID().String()+`"}`+"\n")

	for n := 1; n <= 20; n++ {
		var writing sync.WaitGroup
		var err error
		writing.Go(func() { err = write(n) })
		code, stdout, stderr := show(t, file, "--record")
		writing.Wait()
		check.NoError(t, err)
		if code != cli.ExitOK || stdout != both(n-1) && stdout != both(n) {
			t.Fatalf("during write %d: exit code %d, %q, %s", n, code, stdout, stderr)
		}
		wantShown(t, file, "--record", both(n))
	}
}

func both(n int) string { return fmt.Sprintf("a\t%d\nb\t%[1]d\n", n) }
