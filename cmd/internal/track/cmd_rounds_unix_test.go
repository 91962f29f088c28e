//go:build long && unix

package track

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// aside returns the tree that one run has set aside.
func aside(t *testing.T, dst string) string {
	t.Helper()
	var trees []string
	for _, dir := range check.Must(filepath.Glob(dst + "/.filemq/aside/*")) {
		trees = append(trees, hosttest.Tree(t, dir))
	}
	return strings.Join(trees, " ")
}

func TestExactSetsAsideWhatDiffers(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "deleted", "edited", "pipe", "same")
	mirrorOnce(t, src, dst, 0)
	remove(t, src+"/deleted", src+"/pipe")
	check.NoError(t, unix.Mkfifo(src+"/pipe", 0o600))
	for _, name := range []string{"d/own", "deleted", "edited", "own.log", "pipe"} {
		hosttest.WriteFile(t, dst+"/"+name, "mine")
	}
	wantMirror(t, src, dst, "--mirror --exact --exclude *.log", 0, "edited=edited own.log=mine pipe=mine same=same", "moved a file aside")
	check.Equal(t, "what is aside", aside(t, dst), "d/own=mine deleted=mine edited=mine")
	check.Equal(t, "the user's directory", hosttest.Mode(dst+"/d"), hosttest.Gone)
}

func TestExactNeedsADirectoryOfTheMirror(t *testing.T) {
	t.Parallel()
	src, dst := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "a")
	hosttest.WriteFiles(t, dst, "own")
	for range 2 {
		wantMirror(t, src, dst, "--mirror --exact", 0, "a=a own=own", "--exact has no effect")
	}
	wantMirror(t, src, dst, "--mirror --exact --adopt", 0, "a=a")
	hosttest.WriteFiles(t, dst, "second")
	wantMirror(t, src, dst, "--mirror --exact", 0, "a=a")
	check.Equal(t, "what is aside", aside(t, dst), "own=own second=second")
}

func TestAnotherSourceIsRefusedUnlessItIsHarmless(t *testing.T) {
	t.Parallel()
	src, lacking, differing, moved, dst := t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "a", "b")
	hosttest.Mkdir(t, src+"/empty", 0o700)
	hosttest.WriteFiles(t, lacking, "a", "c")
	hosttest.WriteFiles(t, differing, "a")
	hosttest.WriteFile(t, differing+"/b", "other")
	hosttest.WriteFiles(t, moved, "a", "b", "c")
	mirrorOnce(t, src, dst, 0)
	for _, other := range []string{lacking, differing} {
		wantMirror(t, other, dst, "--mirror", 1, "a=a b=b", "nothing was changed", "--adopt")
		standing := clitest.Start(t, nil, "track", other, dst, "--mirror")
		clitest.WantEnd(t, standing, standing.Exit(), 1, "nothing was changed")
		hosttest.WantDir(t, dst+"/empty")
	}

	wantMirror(t, moved, dst, "--mirror", 0, "a=a b=b c=c")
	remove(t, moved+"/a")
	wantMirror(t, moved, dst, "--mirror", 0, "b=b c=c")
	check.Equal(t, "what is aside", aside(t, dst), "")
	wantMirror(t, src, dst, "--mirror", 1, "b=b c=c", "nothing was changed")

	wantMirror(t, differing, dst, "--mirror --adopt", 0, "a=a b=other")
	check.Equal(t, "what is aside after the hand-over", aside(t, dst), "c=c")
	remove(t, differing+"/a")
	wantMirror(t, differing, dst, "--mirror", 0, "b=other")
}

func TestASecondMemoryCardDeletesNothing(t *testing.T) {
	t.Parallel()
	for flags, last := range map[string]string{"": "DCIM/2=DCIM/2 DCIM/3=DCIM/3", "--read-only": "DCIM/1=DCIM/1 DCIM/2=DCIM/2 DCIM/3=DCIM/3"} {
		card, dst := t.TempDir()+"/card", t.TempDir()
		hosttest.WriteFiles(t, card, "DCIM/1", "DCIM/2")
		hosttest.Mkdir(t, card+"/MISC", 0o700)
		wantMirror(t, card, dst, flags, 0, "DCIM/1=DCIM/1 DCIM/2=DCIM/2")
		check.NoError(t, os.Rename(card, card+".first"))
		hosttest.WriteFiles(t, card, "DCIM/3")
		for range 2 {
			wantMirror(t, card, dst, flags, 0, "DCIM/1=DCIM/1 DCIM/2=DCIM/2 DCIM/3=DCIM/3", "keeping DCIM/1 and 1 more", "; also DCIM/2")
		}

		// Only a card with an ID is recognized again.
		check.NoError(t, os.RemoveAll(card))
		check.NoError(t, os.Rename(card+".first", card))
		remove(t, card+"/DCIM/1")
		wantMirror(t, card, dst, flags, 0, last)
	}
}

func TestASecondMemoryCardDeletesNothingWhileTrackRuns(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"--archive", "--read-only"} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			card, dst := t.TempDir()+"/card", t.TempDir()
			hosttest.WriteFiles(t, card, "1")
			hosttest.WriteFiles(t, card+".second", "2", "3")
			c := clitest.Start(t, nil, "track", card, dst, flags)
			c.Want("DELIVERED 1")
			check.NoError(t, os.Rename(card, card+".first"))
			check.NoError(t, os.Rename(card+".second", card))
			c.Want("DELIVERED 2")
			remove(t, card+"/2")
			c.Want("RETRACTED 2")
			check.Equal(t, "the copy", hosttest.Tree(t, dst), "1=1 3=3")
		})
	}
}

func TestTwoCopiesCanFollowOneSource(t *testing.T) {
	t.Parallel()
	src, first, second := t.TempDir(), t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, src, "a", "b")
	c := clitest.Start(t, nil, "track", src, first)
	c.Want("DELIVERED a")
	wantMirror(t, src, second, "", 0, "a=a b=b")
	remove(t, src+"/a")
	c.Want("RETRACTED a")
	wantMirror(t, src, second, "", 0, "b=b")
}

// keepWriting calls write again and again until the test ends.
func keepWriting(t *testing.T, interval time.Duration, write func(turn int)) {
	write(0)
	var writer sync.WaitGroup
	t.Cleanup(writer.Wait)
	writer.Go(func() {
		tick := time.NewTicker(interval)
		defer tick.Stop()
		for turn := 1; t.Context().Err() == nil; turn++ {
			<-tick.C
			write(turn)
		}
	})
}

func TestFilesThatNeverSettleAreCopied(t *testing.T) {
	t.Parallel()
	for _, flags := range []string{"--once", "--for 1ms", "--for 3s", "--mirror"} {
		t.Run(flags, func(t *testing.T) {
			t.Parallel()
			src, dst := t.TempDir(), t.TempDir()
			log, status := check.Must(os.Create(src+"/log")), check.Must(os.Create(src+"/status"))
			t.Cleanup(func() { check.NoError(t, errors.Join(log.Close(), status.Close())) })
			keepWriting(t, 5*time.Millisecond, func(int) { check.Must(log.WriteString("line\n")) })
			keepWriting(t, 300*time.Millisecond, func(turn int) { check.Must(status.WriteAt(fmt.Appendf(nil, "turn %6d", turn), 0)) })
			keepWriting(t, 3*time.Millisecond, func(turn int) {
				_ = os.Remove(fmt.Sprint(src, "/tmp", turn-1)) // The first turn has none.
				check.NoError(t, os.WriteFile(fmt.Sprint(src, "/tmp", turn), []byte("x"), 0o600))
			})
			c := clitest.Start(t, nil, append([]string{"track", src, dst}, strings.Fields(flags)...)...)
			c.Want("DELIVERED log")
			c.Want("DELIVERED status")
			if flags != "--mirror" {
				clitest.WantEnd(t, c, c.Exit(), 0)
			}
			text := string(check.Must(os.ReadFile(dst + "/log")))
			check.Equal(t, "the log", text, strings.Repeat("line\n", max(1, len(text)/5)))
		})
	}
}

// Root may track a directory to which others can write.
func TestTheStateOfASourceIsNotWrittenThroughLinks(t *testing.T) {
	t.Parallel()
	for pattern, code := range map[string]int{".filemq": 1, ".filemq/id": 1, ".filemq/digests-*": 0} {
		src, dst, outside := t.TempDir(), t.TempDir(), t.TempDir()
		hosttest.WriteFiles(t, src, "a")
		hosttest.WriteFiles(t, outside, "file")
		wantMirror(t, src, dst, "", 0, "a=a")
		path, target := check.Must(filepath.Glob(src + "/" + pattern))[0], outside+"/file"
		if pattern == ".filemq" {
			target = outside
		}
		check.NoError(t, os.RemoveAll(path))
		hosttest.Symlink(t, target, path)
		wantMirror(t, src, dst, "", code, "a=a")
		check.Equal(t, "what "+pattern+" leads to", hosttest.Tree(t, outside), "file=file")
	}
}
