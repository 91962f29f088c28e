//go:build long && linux

package powercut

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// If this fails, the other tests prove nothing.
func TestAPowerCutLosesUnflushedData(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	c.write("card/file", "text")
	c.cutPower()
	if text, _ := os.ReadFile(c.path("card/file")); string(text) == "text" {
		t.Error("a file survived without a flush")
	}
}

// The card is also smaller than the largest default reserve.
func TestAnInboxAcceptsTheNextUpdate(t *testing.T) {
	for name, command := range map[string]string{"plain": "", "command": " -- true"} {
		t.Run(name, func(t *testing.T) {
			c := newLab(t).card("card", onlyWhatIsFlushed)
			for _, version := range []string{"v1", "v2", "v3"} {
				receiver := c.start("zyre receive card/new/inbox --json --name lamp"+command, "READY")
				c.write("firmware", version)
				c.run("zyre publish firmware --name office --expect lamp")
				c.cutPower(receiver)
				if got := c.read("card/new/inbox/firmware"); got != version {
					t.Fatalf("the inbox has %q, want %q", got, version)
				}
			}
		})
	}
}

func TestManyFilesKeepTheirContentAndReceipts(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	const files = 200
	for _, version := range []string{"v1", "v2"} {
		var names strings.Builder
		for i := range files {
			fmt.Fprint(&names, " tree/", i)
			c.write(fmt.Sprint("tree/", i), fmt.Sprint(version, i))
		}
		receiver := c.start("zyre receive card/inbox --json --name lamp", "READY")
		c.run("zyre publish --name office --expect lamp" + names.String())
		c.cutPower(receiver)
		for i := range files {
			if got := c.read(fmt.Sprint("card/inbox/", i)); got != fmt.Sprint(version, i) {
				t.Fatalf("file %d of %s contains %q", i, version, got)
			}
		}
	}
}

func TestLinksKeepTheirTargetsAndReceipts(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	for _, version := range []string{"v1", strings.Repeat("v2", 50), "v3"} { // A long target does not fit in the inode.
		c.write("tree/.all/"+version, version)
		c.run("ln -sfn .all/" + version + " tree/current")
		receiver := c.start("zyre receive card/inbox --archive --json --name lamp", "READY")
		c.run("zyre publish tree --archive --name office --expect lamp")
		c.cutPower(receiver)
		if got := c.read("card/inbox/tree/current"); got != version {
			t.Fatalf("the link leads to %q, want %q", got, version)
		}
	}
}

// The receiver finds the right content in a directory that another program has just written.
func TestAFileThatWasNotSentIsFlushedToo(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	c.write("tree/sub/file", "text")
	receiver := c.start("zyre receive card/inbox --json --name lamp", "READY")
	c.run("zyre publish tree --name office --expect lamp")
	c.run("rm -r card/inbox/tree")
	c.commitJournal()
	c.write("card/inbox/tree/sub/file", "text")
	c.run("zyre publish tree --name office --expect lamp")
	c.cutPower(receiver)
	if got := c.read("card/inbox/tree/sub/file"); got != "text" {
		t.Errorf("the inbox has %q", got)
	}
}

// The kinds of change follow each other, so each run also depends on the receipts of the one before.
func TestAMirrorIsSaved(t *testing.T) {
	for name, command := range map[string]string{
		"track":          "zyre track tree card/inbox/tree --archive --once",
		"track --mirror": "zyre track tree card/inbox/tree --mirror --once",
		"publish":        "zyre publish tree --mirror --expect lamp",
	} {
		t.Run(name, func(t *testing.T) {
			c := newLab(t).card("card", onlyWhatIsFlushed)
			c.write("tree/a/b/file", "first")
			c.write("tree/other", "second")
			for _, change := range []string{
				"true", "mkdir -p tree/empty/inner", "mv tree/a tree/renamed", "cp tree/other tree/renamed/b/file",
				"chmod 640 tree/other", "chmod 750 tree/renamed", "rmdir tree/empty/inner", "rm -r tree/renamed", "ln -sf empty tree/other",
			} {
				var running []*hosttest.Process
				if name == "publish" {
					running = append(running, c.start("zyre receive card/inbox --archive --json --name lamp", "READY"))
				}
				c.run(change)
				c.run(command)
				list := func(dir string) string {
					lines := strings.Fields(c.run("find " + dir + " -name .filemq -prune -o -printf %P:%M\\n"))
					return hosttest.Tree(t, c.path(dir)) + fmt.Sprint(slices.Sorted(slices.Values(lines)))
				}
				c.cutPower(running...)
				if got, want := list("card/inbox/tree"), list("tree"); got != want {
					t.Fatalf("after %s, the copy is %s, want %s", change, got, want)
				}
			}
		})
	}
}

func TestMapSetIsSaved(t *testing.T) {
	for _, interval := range []string{"0", "1h"} {
		t.Run(interval, func(t *testing.T) {
			c := newLab(t).card("card", onlyWhatIsFlushed)
			keep := "zyre map keep settings --file card/map --flush " + interval
			keeper := c.start(keep, "keeps")
			c.run("zyre map set settings limit 80")
			c.cutPower(keeper)
			c.start(keep, "keeps")
			c.expect("zyre map get settings limit", "80")
		})
	}
}

func TestABatchedKeeperFlushesWhenItExits(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	const keep = "zyre map keep readings --file card/map --flush 1h"
	keeper := c.start(keep, "keeps")
	watch := c.start("zyre map watch readings --json", "READY")
	sensor := c.startSensor("s1")
	c.report(sensor, "s1", "21.5")
	c.await(watch, "21.5") // it follows the keeper, which was the only member
	sensor.Kill()
	watch.Kill()
	if strings.Contains(c.read("card/map"), "21.5") {
		t.Error("the reading was written before the end of the interval")
	}
	keeper.Signal(syscall.SIGTERM)
	keeper.Finish()
	c.cutPower()
	c.start(keep, "keeps")
	c.expect("zyre map get readings s1/load", "21.5")
}

// Each command is followed by its own cut, because any later flush would cover it on ext4.
func TestKeysAndRostersAreSaved(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	c.write("input", "a\nb\n")
	worker := c.start("zyre serve job --json -- true", "READY")
	defer worker.Kill()
	for _, step := range []struct{ command, file string }{
		{"zyre keygen card/key", "card/key"},
		{"zyre roster init owner --roster card/new/roster", "card/new/roster/owner"},
		{"zyre roster add lamp --roster card/new/roster --out card/lamp", "card/lamp/roster"},
		{"zyre roster remove lamp --roster card/new/roster", "card/new/roster/roster"},
		{"zyre post 0123456789ABCDEF0123456789ABCDEF hello --box card/box", "card/box"},
		{"sh call.sh", "card/jobs"},
	} {
		c.write("call.sh", *program+" call job --each --joblog card/jobs <input")
		c.run(step.command)
		before := c.read(step.file)
		c.cutPower()
		if after := c.read(step.file); after != before || after == "" {
			t.Errorf("after %s, %s contains %.100q, want %.100q", step.command, step.file, after, before)
		}
	}
	c.expect("zyre letters ls --box card/box", "012345")
}

func TestAVoterRemembersItsPromises(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	c.write("voter.id", "0123456789ABCDEF0123456789ABCDEF")
	voter := c.start("zyre lease vote door --id-file voter.id --file card/voter", "")
	empty := c.read("card/voter")
	c.run("zyre lease hold door --voter " + c.read("voter.id") + " -- true")
	c.cutPower(voter)
	if after := c.read("card/voter"); after == empty || len(strings.Fields(after)) != 3 {
		t.Errorf("the voter's file contains %q", after)
	}
}

func TestASyncedLogIsSaved(t *testing.T) {
	c := newLab(t).card("card", onlyWhatIsFlushed)
	collector := c.start("zyre log collect --db card/log --sync --json --id-file card/id", "READY")
	id := c.read("card/id")
	c.run("zyre log write battery")
	c.cutPower(collector)
	c.expect("zyre log query --db card/log", "battery")
	if after := c.read("card/id"); after != id {
		t.Errorf("the ID file contains %q, want %q", after, id)
	}
}
