//go:build long && unix

package publish

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/service"
)

// installer starts a receiver whose command is a script, and waits until it accepts files.
func installer(t *testing.T, port, dir, name, script string, args ...string) *clitest.Command {
	t.Helper()
	args = clitest.OnLoopback(port, append([]string{"receive", dir, "--name", name}, args...)...)
	r := clitest.Start(t, nil, append(args, "--", "sh", "-c", script)...)
	r.Want(" READY ")
	return r
}

func wantRuns(t *testing.T, r *clitest.Command, want int) {
	t.Helper()
	if got := strings.Count(r.Stdout.String(), "ran\n"); got != want {
		t.Errorf("the command ran %d times, want %d:\n%s", got, want, r.Stdout)
	}
}

// gate returns a command that waits, and a function that lets it continue.
func gate(t *testing.T) (script string, open func()) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "gate")
	return fmt.Sprintf("until [ -e '%s' ]; do sleep 0.02; done", path), func() {
		if err := os.WriteFile(path, nil, 0o666); err != nil {
			t.Error(err)
		}
	}
}

func TestACommandRunsAgainOnlyAfterAFailure(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port := clitest.Port(t)
	work := t.TempDir()
	const name = "fw $(x) 'a';.bin"
	r := installer(t, port, t.TempDir(), "dev", `echo ran; cd '`+work+`'
		[ -e unlocked ] || { echo first >&2; echo flash is locked >&2; exit 3; }
		echo "$ZYRE_FILE_NAME $ZYRE_PEER_NAME $ZYRE_ATTEMPT $(cat)" > seen; mv "$ZYRE_FILE" installed`)
	args := []string{clitest.WriteFile(t, name, "v1"), "--name", "gw"}
	clitest.WantPublish(t, port, args, cli.ExitFailure, "exit code 3: flash is locked", "confirmed by 0 of 1 device")
	wantRuns(t, r, 1)
	clitest.WantPublish(t, port, append(args, "--to", "dev", "--json"), cli.ExitFailure, `"exit":3`, "flash is locked")
	wantRuns(t, r, 2)
	if err := os.Mkdir(filepath.Join(work, "unlocked"), 0o777); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		clitest.WantPublish(t, port, args, cli.ExitOK, "its command succeeded")
		wantRuns(t, r, 3)
	}
	clitest.WantFile(t, filepath.Join(work, "seen"), name+" gw 1 v1\n")
	clitest.WantFile(t, filepath.Join(work, "installed"), "v1")
}

func TestExpectListsTheMembersOfARoleThatLackTheFile(t *testing.T) {
	t.Parallel()
	r := meshtest.NewRoster(t, "gw publish fw*", "gw", "s1 sensor", "s2 sensor", "s3 sensor", "s4 sensor", "eve")
	port := clitest.Port(t)
	installer(t, port, t.TempDir(), "kitchen", `[ "$ZYRE_PEER_MEMBER" = gw ]`, "--roster", r.Dir("s1"))
	clitest.StartReceiver(t, port, t.TempDir(), "s2", "--roster", r.Dir("s2"))
	clitest.StartReceiver(t, port, t.TempDir(), "s3", "--roster", r.Dir("eve"))
	picky := installer(t, port, t.TempDir(), "eve", "echo ran", "--roster", r.Dir("eve"), "--from", "s1")
	args := []string{"publish", clitest.WriteFile(t, "fw", "v1"), "--roster", r.Dir("gw")}
	p := clitest.Start(t, nil, clitest.OnLoopback(port, append(args, "--expect", "sensor,s1", "--wait", "1h")...)...)
	p.Want("CONFIRMED s1 ")
	p.Want("CONFIRMED s2 ")
	clitest.WantEnd(t, p, p.Interrupt(), cli.ExitFailure, "missing  s3: is not here", "missing  s4: is not here")
	clitest.WantPublish(t, port, append(args[1:], "--expect", "s1", "--expect", "s2"), cli.ExitOK, "confirmed by 2 devices")
	clitest.WantPublish(t, port, append(args[1:], "--expect", "sensors"), cli.ExitUsage, "no member of the roster has this name or role")
	wantRuns(t, picky, 0)
}

func TestExpectWaitsForACommandButNotForAnAbsentDevice(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	wait, open := gate(t)
	r := installer(t, port, t.TempDir(), "slow", "echo ran; "+wait, "--group", "G")
	t.Cleanup(open)
	args := []string{"publish", clitest.WriteFile(t, "fw", "v1"), "--group", "G", "--expect", "slow,off", "--wait", "2s", "--json"}
	p := clitest.Start(t, nil, clitest.OnLoopback(port, args...)...)
	r.Want("ran\n")
	// Once a second publisher has timed out, --wait has expired for the first one too.
	clitest.WantPublish(t, clitest.Port(t), args[1:], cli.ExitFailure, "confirmed by 0 of 2 devices")
	open()
	clitest.WantEnd(t, p, p.Exit(), cli.ExitFailure, `{"type":"RESULTS","ok":false`, "confirmed by 1 of 2 devices", "missing  off: is not here")
}

func TestAnInterruptedCommandRunsAfterTheRestart(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	in := t.TempDir()
	const script = `echo ran; [ "$ZYRE_ATTEMPT" = 2 ] || sleep 600`
	first := installer(t, port, in, "dev", script, "--drain", "1ms")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "fw", "v1"), "--wait", "1h")...)
	first.Want("ran\n")
	clitest.WantEnd(t, first, first.Interrupt(), cli.ExitFailure, "stopped 1 command")
	second := installer(t, port, in, "dev", script)
	clitest.WantEnd(t, p, p.Exit(), cli.ExitOK, "confirmed by 1 device")
	clitest.WantEnd(t, second, second.Interrupt(), cli.ExitOK, "COMMAND   fw: ok")
}

func TestAFileIsReplacedOnlyAfterItsCommand(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	wait, open := gate(t)
	inbox := t.TempDir()
	r := installer(t, port, inbox, "dev", "echo ran; "+wait+`; echo "got $(cat "$ZYRE_FILE")"`)
	t.Cleanup(open)
	publish := func(text string) *clitest.Command {
		return clitest.Start(t, nil, clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "fw", text), "--name", "gw")...)
	}
	old := publish("v1")
	r.Want("ran\n")
	next := publish("version 2")
	check.Eventually(t, "the next version waits", func() bool {
		_, listed, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "inventory", "--wait", "300ms")...)
		return strings.Contains(listed, "waiting  fw, not stored")
	})
	// The first version can be confirmed until the transfer of the next one has begun.
	check.Eventually(t, "the next version is staged", func() (isStaged bool) {
		filepath.WalkDir(inbox, func(path string, _ os.DirEntry, _ error) error {
			data, _ := os.ReadFile(path)
			isStaged = isStaged || string(data) == "version 2"
			return nil
		})
		return isStaged
	})
	open()
	clitest.WantEnd(t, next, next.Exit(), cli.ExitOK)
	clitest.WantEnd(t, old, old.Interrupt(), cli.ExitFailure, "confirmed by 0 of 1 device")
	r.Want("got v1\n")
	r.Want("got version 2\n")
}

// newPlainReceive returns a command that receives as a program that uses package content does, without
// answering queries.
func newPlainReceive() *cobra.Command {
	var flags cli.MeshFlags
	cmd := &cobra.Command{Use: "receive", Args: cobra.ExactArgs(1), RunE: func(cmd *cobra.Command, args []string) error {
		return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
			opt := content.Options{Inbox: args[0], Room: dirstore.Room{File: 10}}
			return transfer.WithContent(ctx, m.Node(), opt, func(ctx context.Context, c *content.Content, events <-chan content.Event) error {
				end, err := transfer.AcceptOffers(m, c, nil)
				if err != nil {
					return err
				}
				defer end()
				for printer := transfer.NewPrinter(out, io.Discard); err == nil; {
					select {
					case ev := <-events:
						err = printer.PrintEvent(&ev)
					case <-ctx.Done():
						return nil
					}
				}
				return err
			})
		})
	}}
	flags.Add(cmd)
	return cmd
}

func TestExpectCountsReceiversThatAnswerNoQueries(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	for _, group := range [][]string{nil, {"--group", "G"}} {
		t.Run(fmt.Sprint(group), func(t *testing.T) {
			t.Parallel()
			port := clitest.Port(t)
			ctx, cancel := context.WithCancel(clitest.Context(t))
			var running sync.WaitGroup
			defer running.Wait()
			defer cancel()
			args := clitest.OnLoopback(port, append([]string{"receive", t.TempDir(), "--name", "old"}, group...)...)
			running.Go(func() { cli.Run(ctx, clitest.Root(newPlainReceive)(), args, nil, io.Discard, io.Discard) })
			expect := append([]string{"--expect", "old", "--name", "gw"}, group...)
			small := clitest.WriteFile(t, "fw", "v1")
			clitest.WantPublish(t, port, append(expect, small), cli.ExitOK, "confirmed by 1 device")
			clitest.WantPublish(t, port, append(expect, small), cli.ExitOK, "confirmed by 1 device", "sent 0 times")
			clitest.WantPublish(t, port, append(expect, clitest.WriteFile(t, "large", "more than it takes")), cli.ExitFailure, "failed   old ")
		})
	}
}

// The sample is an inbox whose receiver was killed during the command for the file "due".
func TestTheResultsOfVersion1StillOpen(t *testing.T) {
	t.Parallel()
	in := t.TempDir()
	if err := os.CopyFS(in, os.DirFS("../rollout/testdata/inbox-1")); err != nil {
		t.Fatal(err)
	}
	port := clitest.Port(t)
	r := installer(t, port, in, "dev", `echo ran; echo "$ZYRE_FILE_NAME $ZYRE_ATTEMPT $ZYRE_PEER_NAME"`)
	r.Want("due 2 gw\n")
	args := []string{filepath.Join(in, "ok"), filepath.Join(in, "failed"), filepath.Join(in, "due"), "--name", "gw"}
	clitest.WantPublish(t, port, args, cli.ExitOK, "confirmed by 1 device")
	r.Want("failed 1 gw\n")
	wantRuns(t, r, 2) // no run for "ok", or for "older", which predates the first command
}

func TestARestartedStandingOfferReportsAConflict(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	r := meshtest.NewRoster(t, "gw publish *", "gw", "s1 sensor", "eve")
	port := clitest.Port(t)
	s1 := installer(t, port, t.TempDir(), "s1", "echo ran", "--roster", r.Dir("s1"))
	eve := installer(t, port, t.TempDir(), "eve", "echo ran", "--roster", r.Dir("eve"))
	args := []string{"--as", "standing.bin", "--roster", r.Dir("gw"), "--role", "sensor"}
	stay := append([]string{"publish", clitest.WriteFile(t, "old", "v1"), "--stay"}, args...)
	offer := func(want string, code int, more ...string) {
		t.Helper()
		p := clitest.Start(t, nil, clitest.OnLoopback(port, slices.Concat(stay, more)...)...)
		p.Want(want)
		clitest.WantEnd(t, p, p.Interrupt(), code)
	}
	offer("CONFIRMED s1 ", cli.ExitOK)
	clitest.WantPublish(t, port, append(args, clitest.WriteFile(t, "new", "v2")), cli.ExitOK, "confirmed by 1 device")
	offer("conflict: the receiver keeps its copy, which comes from a newer publication", cli.ExitFailure)
	wantRuns(t, s1, 2)
	offer("CONFIRMED s1 ", cli.ExitOK, "--force")
	wantRuns(t, s1, 3)
	wantRuns(t, eve, 0)
	clitest.WantPublish(t, port, append(args, stay[1], "--role", "sensors"), cli.ExitUsage, "no member of the roster has this role")
	clitest.WantPublish(t, clitest.Port(t), []string{stay[1], "--role", "sensor"}, cli.ExitUsage, "--role needs a roster")
}

func TestRollOutsRefuseBadArguments(t *testing.T) {
	file := clitest.WriteFile(t, "fw", "v1")
	for text, args := range map[string][]string{
		"a name is empty":             {"publish", file, "--expect", "a,"},
		"combined with --expect":      {"publish", file, "--expect", "a", "--to", "a"},
		"--role is empty":             {"publish", file, "--role", ""},
		"combined with --role":        {"publish", file, "--role", "a", "--to", "a"},
		"must not be negative":        {"inventory", "--wait", "-1s"},
		"expected a command after --": {"receive", t.TempDir(), "--"},
		"file not found":              {"receive", t.TempDir(), "--", "no-such-program"},
		"--drain needs a command":     {"receive", t.TempDir(), "--drain", "1s"},
	} {
		if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitUsage || !strings.Contains(stderr, text) {
			t.Errorf("%q: exit code %d, stderr %q", args, code, stderr)
		}
	}
}

func TestAnIdenticalFileOfTheUserIsInstalledOnceAndStaysTheUsers(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	hosttest.WriteFile(t, filepath.Join(in, "fw"), "v1")
	r := installer(t, port, in, "dev", "echo ran", "--overwrite")
	args := []string{clitest.WriteFile(t, "fw", "v1"), "--name", "gw", "--expect", "dev"}
	clitest.WantPublish(t, port, args, cli.ExitOK)
	wantRuns(t, r, 1)
	r.Interrupt()

	r = installer(t, port, in, "dev", "echo ran", "--overwrite")
	clitest.WantPublish(t, port, args, cli.ExitOK, "it was not run again")
	clitest.Start(t, nil, clitest.OnLoopback(port, "publish", clitest.WriteFile(t, "fw", "v2"), "--name", "gw")...)
	r.Want("did not come from this sender")
	clitest.WantFile(t, filepath.Join(in, "fw"), "v1")
}

func TestNoCommandRunsForALink(t *testing.T) {
	t.Parallel()
	src, inbox, port := t.TempDir(), t.TempDir(), clitest.Port(t)
	hosttest.WriteFile(t, src+"/f", "x")
	hosttest.Symlink(t, "f", src+"/link")
	receive := clitest.OnLoopback(port, "receive", inbox, "--archive", "--name", "nas")
	for _, runs := range []int{1, 0} {
		nas := clitest.Start(t, nil, append(receive, "--", "true")...)
		clitest.WantPublish(t, port, []string{src, "--archive", "--expect", "nas"}, 0)
		nas.Interrupt()
		check.Equal(t, "commands", strings.Count(nas.Stdout.String(), "COMMAND"), runs)
		check.Equal(t, "a warning about the link", strings.Contains(nas.Stderr.String(), "/link"), false)
	}
}
