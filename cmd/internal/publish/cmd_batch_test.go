//go:build long && unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestBatchFlagsAreChecked(t *testing.T) {
	for flags, want := range map[string]string{
		"--batch 1":                              "needs --expect or --role",
		"--expect a --batch 0":                   "must be positive",
		"--expect a --max-failures 1":            "needs --batch",
		"--expect a --batch 1 --max-failures -1": "must not be negative",
	} {
		clitest.WantPublish(t, clitest.Port(t), strings.Fields("fw "+flags), cli.ExitUsage, want)
	}
}

func TestAStoppedRollOutAndItsInventory(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	r := meshtest.NewRoster(t, "gw publish fw", "gw", "s1 sensor", "s2 sensor", "eve")
	port := clitest.Port(t)
	installer(t, port, t.TempDir(), "s1", "exit 3", "--roster", r.Dir("s1"))
	impostor := installer(t, port, t.TempDir(), "s2", "echo ran", "--roster", r.Dir("eve"))
	args := []string{clitest.WriteFile(t, "fw", "v1"), "--roster", r.Dir("gw"), "--expect", "sensor", "--batch", "2"}
	clitest.WantPublish(t, port, args, cli.ExitFailure, "failed     s1", "untouched  s2", `--as "fw"`)
	wantRuns(t, impostor, 0)
	list := clitest.Start(t, nil, clitest.OnLoopback(port, "inventory", "--all", "--roster", r.Dir("gw"))...)
	clitest.WantEnd(t, list, list.Exit(), cli.ExitOK, "s2\n  did not answer: it is offline")
}

func TestADeletedImageIsNotDownloadedAgain(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port, inbox := clitest.Port(t), t.TempDir()
	r := installer(t, port, inbox, "dev", `echo ran; rm "$ZYRE_FILE"`, "--overwrite")
	image := clitest.WriteFile(t, "fw", "v1")
	for _, flag := range []string{"--expect", "--expect", "--to"} {
		clitest.WantPublish(t, port, []string{image, "--name", "gw", flag, "dev"}, cli.ExitOK, "its command succeeded")
		if _, err := os.Stat(filepath.Join(inbox, "fw")); err == nil {
			t.Fatalf("%s has sent the image again", flag)
		}
	}
	wantRuns(t, r, 1)
}

func TestAnInboxInRAMCausesAWarning(t *testing.T) {
	mounts, _ := os.ReadFile("/proc/mounts")
	inbox, err := os.MkdirTemp("/dev/shm", "inbox")
	t.Cleanup(func() { _ = os.RemoveAll(inbox) })
	if err != nil || !strings.Contains(string(mounts), " /dev/shm tmpfs ") {
		t.Skip("needs a tmpfs at /dev/shm")
	}
	r := installer(t, clitest.Port(t), inbox, "dev", "true")
	if !strings.Contains(r.Stderr.String(), "tmpfs") {
		t.Errorf("no warning in %q", r.Stderr)
	}
}

func TestAStandingOfferToARoleStops(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	r := meshtest.NewRoster(t, "gw publish fw", "gw", "s1 sensor", "s2 sensor", "s3 sensor")
	port := clitest.Port(t)
	installer(t, port, t.TempDir(), "s1", "exit 3", "--roster", r.Dir("s1"))
	image := clitest.WriteFile(t, "fw", "v1")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", image, "--roster", r.Dir("gw"), "--role=sensor", "--stay", "--batch=1")...)
	p.Want("FAILED")
	clitest.WantEnd(t, p, p.Interrupt(), cli.ExitFailure, "untouched  s2, s3:", "stop this command")
}
