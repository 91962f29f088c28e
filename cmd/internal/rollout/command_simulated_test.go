package rollout

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// fileWith returns the version of a file that contains one line.
func fileWith(name, line string) engine.File {
	return engine.File{Name: name, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte(line+"\n")))}
}

// slowly returns a command that ends with err after a while, unless it is canceled.
func slowly(d time.Duration, err error) func(context.Context, *execute.Command) error {
	return func(ctx context.Context, _ *execute.Command) error {
		time.Sleep(d)
		return errors.Join(ctx.Err(), err)
	}
}

func TestCommandEnvironmentDescribesFileAndSender(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *", "gw admin", "lamp")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		cfg := roster.Config("lamp")
		cfg.Groups = []string{"red"}
		lamp := (&device{cfg: cfg, command: succeed}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{})
		source := filepath.Join(gw.dir, "source")
		check.NoError(t, os.WriteFile(source, []byte("v1\n"), 0o600))
		check.NoError(t, gw.content.PublishTo("red", source, "img/fw"))
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectRuns(t, "v1")
		file := fileWith("img/fw", "v1")
		file.Group = "red"
		want := []string{
			"ZYRE_PEER_KEY=" + hooks.Guard(lamp.mesh.Node()).Key(gw.mesh.Node().ID()).String(),
			"ZYRE_PEER_MEMBER=gw",
			"ZYRE_PEER_ROLES=admin",
			"ZYRE_FILE=" + filepath.Join(lamp.dir, "@red", "img", "fw"),
			"ZYRE_FILE_NAME=img/fw",
			"ZYRE_FILE_GROUP=red",
			"ZYRE_FILE_SHA256=" + file.SHA256,
			"ZYRE_FILE_LABEL=",
			"ZYRE_ATTEMPT=1",
			"ZYRE_PEER=" + gw.mesh.Node().ID().String(),
			"ZYRE_PEER_NAME=gw",
		}
		if !slices.Equal(lamp.env, want) {
			t.Errorf("got  %q\nwant %q", lamp.env, want)
		}
		lamp.Stop()
		if !slices.Equal(lamp.outcomes, []Outcome{{File: file}}) {
			t.Errorf("the outcomes are %v", lamp.outcomes)
		}
	})
}

func TestOnlyANewRunRetriesAFailure(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := &device{command: func(_ context.Context, c *execute.Command) error {
			io.WriteString(c.Stderr, "erasing\nflash is locked\n")
			return &execute.FailedError{Code: 3}
		}}
		lamp.start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(time.Minute)
		const reason = "the command ended with exit code 3: flash is locked"
		id := lamp.mesh.Node().ID().String()
		want := []Report{{Type: "FAILED", Device: "lamp", Peer: id, Command: true, File: "fw", Exit: 3, Reason: reason, Label: gw.news[0].Label}}
		if !slices.Equal(gw.news, want) || !strings.HasPrefix(want[0].Label, "lamp "+id[:4]) {
			t.Errorf("the news is %+v", gw.news)
		}
		lamp.expectRuns(t, "v1")

		gw.Stop()
		gw.Start()
		time.Sleep(2 * time.Second)
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "FAILED lamp fw: "+reason)
		lamp.expectRuns(t, "v1 v1")
		lamp.Stop()
		if got := lamp.outcomes[0]; got != (Outcome{fileWith("fw", "v1"), "", 3, reason}) {
			t.Errorf("the outcome is %v", got)
		}
	})
}

func TestASuccessSurvivesARestartEvenIfTheCommandMovedItsFile(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		gw.Stop()
		check.NoError(t, os.Remove(filepath.Join(lamp.dir, "fw")))
		lamp.Kill()
		lamp.Start()
		expectAnswer(t, newProbe(lan), lamp, `[{"index":0,"state":"ok","earlier":true}]`, fileWith("fw", "v1"))
		lamp.expectRuns(t, "v1")
	})
}

func TestAReplacedFileKeepsItsContentForTheRunningCommand(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: slowly(time.Minute, nil)}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(10 * time.Second)
		gw.publish(t, "fw", "v2")
		gw.run(time.Minute)
		expectReports(t, gw.news) // The success of v1 does not confirm v2.
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectRuns(t, "v1 v2")

		check.NoError(t, gw.content.Retract("fw"))
		gw.run(5 * time.Second)
		check.Equal(t, "files after the deletion", len(lamp.receiver.list().Items), 0)
		gw.publish(t, "fw", "v2")
		gw.expectVerdicts(t, "CONFIRMED lamp")
		lamp.expectRuns(t, "v1 v2")
	})
}

func TestAFileThatChangesWhileQueuedIsNotUsed(t *testing.T) {
	for name, tc := range map[string]struct {
		change func(path string) error
		want   error
	}{
		"removed":   {os.Remove, errFileRemoved},
		"modified":  {func(path string) error { return os.WriteFile(path, []byte("v9\n"), 0o600) }, errFileChanged},
		"directory": {func(path string) error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o700)) }, errFileChanged},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				lamp := (&device{command: slowly(20*time.Second, nil)}).start(lan)
				gw := startPublisher(lan, zyre.Config{}, Plan{})
				for _, name := range []string{"first", "fw"} {
					gw.publish(t, name, name)
					gw.run(2 * time.Second)
				}
				gw.Stop()
				probe := newProbe(lan)
				check.NoError(t, tc.change(filepath.Join(lamp.dir, "fw")))
				want := `[{"index":0,"state":"waiting"}]` + "\n" + `[{"index":0,"state":"refused","reason":"` + tc.want.Error() + `"}]`
				expectAnswer(t, probe, lamp, want, fileWith("fw", "fw"))
				lamp.expectRuns(t, "first")
				lamp.Stop()
				if len(lamp.outcomes) != 1 || !strings.Contains(lamp.logged.String(), tc.want.Error()) {
					t.Errorf("the outcomes are %v, and the log is %q", lamp.outcomes, &lamp.logged)
				}
			})
		})
	}
}

// The command ends 10 s after it starts, and the receiver is told to stop at stopAt.
func TestShutdownDuringACommand(t *testing.T) {
	terminated := &execute.FailedError{Code: 143, Signal: "SIGTERM"}
	for name, tc := range map[string]struct {
		err      error
		signaled bool // its guard has received SIGTERM
		stopAt   time.Duration
		wantRuns string // including those after a restart
	}{
		"finishes":                   {nil, false, time.Second, "v1"},
		"fails":                      {&execute.FailedError{Code: 1}, false, time.Second, "v1"},
		"stopped by the receiver":    {execute.ErrStopped, false, time.Second, "v1 v1"},
		"signaled after us":          {terminated, false, time.Second, "v1 v1"},
		"signaled just before us":    {terminated, false, 10*time.Second + 150*time.Millisecond, "v1 v1"},
		"signaled on its own":        {terminated, false, 10*time.Second + 250*time.Millisecond, "v1"},
		"traps the signal":           {&execute.FailedError{Code: 143}, false, time.Second, "v1 v1"},
		"exits with 143 alone":       {&execute.FailedError{Code: 143}, false, 11 * time.Second, "v1"},
		"its trap exits with 1":      {&execute.FailedError{Code: 1}, true, time.Second, "v1 v1"},
		"only its guard is signaled": {&execute.FailedError{Code: 1}, true, 11 * time.Second, "v1"},
		"restarts the receiver":      {nil, true, time.Second, "v1"},
		"its guard is killed":        {execute.ErrGuardDied, false, time.Second, "v1 v1"},
	} {
		t.Run(name, func(t *testing.T) {
			simulate(t, func(t *testing.T, lan *zyretest.LAN) {
				started := make(chan struct{}, 2)
				lamp := &device{command: func(ctx context.Context, c *execute.Command) error {
					started <- struct{}{}
					c.Signaled = tc.signaled
					return slowly(10*time.Second, tc.err)(ctx, c)
				}}
				lamp.start(lan)
				gw := startPublisher(lan, zyre.Config{}, Plan{})
				gw.publish(t, "fw", "v1")
				<-started
				gw.Kill()
				time.Sleep(tc.stopAt)
				lamp.Stop()
				isInterrupted := tc.wantRuns != "v1"
				if isInterrupted != (len(lamp.outcomes) == 0) {
					t.Errorf("the outcomes are %v", lamp.outcomes)
				}
				if tc.err == nil && lamp.outcomes[0].Reason != "" {
					t.Errorf("the command was canceled: %v", lamp.outcomes)
				}
				lamp.Start()
				time.Sleep(time.Minute)
				lamp.expectRuns(t, tc.wantRuns)
				wantEnd := []string{"ZYRE_ATTEMPT=2", "ZYRE_PEER=", "ZYRE_PEER_NAME=gw"}
				if isInterrupted && !slices.Equal(lamp.env[len(lamp.env)-3:], wantEnd) {
					t.Errorf("after the restart, the environment is %q", lamp.env)
				}
			})
		})
	}
}

func TestACommandThatRebootsTheDeviceStartsTenTimes(t *testing.T) {
	roster := meshtest.NewRoster(t, "gw publish *", "gw", "lamp")
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{cfg: roster.Config("lamp"), command: slowly(0, execute.ErrStopped)}).start(lan)
		gw := startPublisher(lan, roster.Config("gw"), Plan{})
		gw.publish(t, "fw", "v1")
		gw.run(2 * time.Second)
		gw.Stop()
		for range 11 {
			lamp.Stop()
			lamp.Start()
			time.Sleep(10 * time.Second) // it first waits for a newer roster
		}
		lamp.Stop()
		lamp.expectRuns(t, "v1"+strings.Repeat(" v1", 9))
		if want := (Outcome{File: fileWith("fw", "v1"), Reason: "the command was interrupted 10 times"}); !slices.Equal(lamp.outcomes, []Outcome{want}) {
			t.Errorf("the outcomes are %v", lamp.outcomes)
		}
		// The receipt stores only the key, from which the roster gives the name.
		if !slices.Contains(lamp.env, "ZYRE_PEER_NAME=gw") {
			t.Errorf("the environment is %q", lamp.env)
		}
	})
}

func TestRunStopsWhenReportReturnsFalse(t *testing.T) {
	simulate(t, func(t *testing.T, lan *zyretest.LAN) {
		lamp := (&device{command: succeed, count: 1}).start(lan)
		gw := startPublisher(lan, zyre.Config{}, Plan{})
		for _, name := range []string{"a", "b"} {
			gw.publish(t, name, name)
			gw.run(2 * time.Second)
		}
		lamp.expectRuns(t, "a")
	})
}
