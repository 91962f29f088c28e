//go:build long && linux

package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// All three directories of the source have lost their files. Only the records show that one was a mount point,
// and which of the other two the mirror has created.
func TestStoredMirrorKnowsItsDirectories(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "media/source/.filemq/mounts", func(s *sample) {
		s.unpack("media")
		s.check(os.RemoveAll(s.path("media/source/created")))
		s.check(os.RemoveAll(s.path("media/source/own")))
		s.run("", "track", s.path("media/source"), s.path("media/copy"), "--for", "1ms")
		for name, stays := range map[string]bool{"disk/file": true, "created": false, "own": true, "own/file": false} {
			if _, err := os.Stat(s.path("media/copy/" + name)); (err == nil) != stays {
				s.Errorf("%s should stay: %v, but Stat returns %v", name, stays, err)
			}
		}
	})
}

func TestStoredFileMQClientDeletesItsCopy(t *testing.T) {
	t.Parallel()
	const receipts = "filemq/copy/.filemq/receipts"
	eachSampleWith(t, receipts, func(s *sample) {
		s.unpack("filemq")
		wantLastRecord[fileguard.Receipt](s, receipts)
		s.check(os.Remove(s.path("filemq/source/copied")))
		endpoint := "tcp://127.0.0.1:" + s.port
		clitest.Start(s.T, nil, "filemq", "server", "--bind", endpoint, "--publish", s.path("filemq/source")+":/").Want("READY")
		clitest.Start(s.T, nil, "filemq", "client", "--connect", endpoint, "--subscribe", "/", "--inbox", s.path("filemq/copy")).Want("DELETED")
		if _, err := os.Stat(s.path("filemq/copy/copied")); err == nil {
			s.Error("the copy remains")
		}
	})
}

// changeTree retargets a link of the sample's source, and changes its hidden file.
func (s *sample) changeTree() {
	s.unpack("tree")
	s.check(os.Remove(s.path("tree/app/moved")))
	hosttest.Symlink(s.T, ".env", s.path("tree/app/moved"))
	s.write("tree/app/.env", "second")
}

// Without the receipts, the old link and the old hidden file would be kept as the user's.
func TestStoredMirrorOwnsItsLinksAndHiddenFiles(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "tree/copy", func(s *sample) {
		s.changeTree()
		s.check(os.Remove(s.path("tree/app/kept")))
		s.run("", "track", s.path("tree/app"), s.path("tree/copy"), "--archive", "--once")
		check.Equal(s.T, "the copy", hosttest.Tree(s.T, s.path("tree/copy")), ".env=second moved->.env plain=first\n")
	})
}

// The inbox recognizes the sender by the origin of its publications, which is in the sample's configuration.
func TestStoredInboxUpdatesItsLinksAndHiddenFiles(t *testing.T) {
	eachInOwnProcess(t, archivesWith(t, "tree/inbox"), func(s *sample) {
		s.changeTree()
		s.check(os.Rename(s.path("tree/config"), s.path("tree/.config")))
		hosttest.SetHome(s, s.path("tree"))
		s.start(nil, "receive", s.path("tree/inbox"), "--archive", "--name", "nas")
		s.run("", s.inMesh("publish", s.path("tree/app"), "--archive", "--expect", "nas", "--name", "desk", "--wait", "1m")...)
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("tree/inbox/app")), ".env=second kept->plain moved->.env plain=first\n")
	})
}

// markTag returns how a mark refers to a path. It does not call mirror.Tag, so that a change of that is noticed.
func markTag(path string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(path))) }

// deleteFromMirror deletes a file of the sample's source. The marks in the receipts end with the mount point of
// that source, so it replaces the release's with the test's.
func (s *sample) deleteFromMirror(dir, receipts string) (source string) {
	s.unpack(filepath.Dir(dir))
	wantLastRecord[fileguard.Receipt](s, receipts)
	s.check(os.Remove(s.path(dir + "/deleted")))
	source = check.Must(filepath.EvalSymlinks(s.path(dir)))
	mounts := string(check.Must(os.ReadFile("/proc/self/mounts")))
	point := source
	for point != "/" && !strings.Contains(mounts, " "+strings.ReplaceAll(point, " ", `\040`)+" ") {
		point = filepath.Dir(point)
	}
	mark := fmt.Sprint(s.objects(s.read(receipts), "")[0]["mirror"])
	s.replace(receipts, mark, mark[:len(mark)/2]+markTag(point))
	return source
}

// Without its mark, the copy of the deleted file would stay.
func TestStoredMarksLetTrackDelete(t *testing.T) {
	t.Parallel()
	const receipts = "mirrors/copy/.filemq/receipts"
	eachSampleWith(t, receipts, func(s *sample) {
		source := s.deleteFromMirror("mirrors/site", receipts)
		s.replace(receipts, markTag(s.home()+"/mirrors/site"), markTag(source))
		s.run("", "track", source, s.path("mirrors/copy"), "--mirror", "--once")
		check.Equal(s.T, "the copy", hosttest.Tree(s.T, s.path("mirrors/copy")), "kept=kept\n")
	})
}

func TestStoredMarksLetPublishDelete(t *testing.T) {
	t.Parallel()
	const receipts = "mirrors/inbox/.senders"
	eachSampleWith(t, receipts, func(s *sample) {
		source := s.deleteFromMirror("mirrors/site", receipts)
		s.unpack("secret")
		secret := "--secret-file=" + s.path("secret")
		s.start(nil, "receive", s.path("mirrors/inbox"), "--archive", "--name", "nas", secret)
		s.run("", s.inMesh("publish", source, "--mirror", "--expect", "nas", "--cert", s.path("mirrors/key"), secret, "--wait", "1m")...)
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("mirrors/inbox/site")), "kept=kept\n")
	})
}

// The flag --adopt is still in the unit file, so only the record of adoptions keeps the tree from the next sender.
func TestStoredAdoptionStaysWithItsSender(t *testing.T) {
	t.Parallel()
	const adoptions, receipts = "adoption/inbox/.filemq/adoptions", "adoption/inbox/.senders"
	eachSampleWith(t, adoptions, func(s *sample) {
		source := s.deleteFromMirror("adoption/data", receipts)
		s.unpack("secret")
		secret := "--secret-file=" + s.path("secret")
		lastAdoption := func() []object {
			records := slices.DeleteFunc(s.objects(s.read(adoptions), ""), func(o object) bool { return o["name"] != "data" })
			return records[len(records)-1:]
		}
		released := lastAdoption()
		s.start(nil, "receive", s.path("adoption/inbox"), "--archive", "--adopt", "data", "--name", "nas", secret)
		publish := func(key string) []string {
			return s.inMesh("publish", source, "--mirror", "--expect", "nas", "--cert", s.path(key), secret, "--wait", "1m")
		}

		s.run("", "keygen", s.path("other-key"))
		if _, _, stderr := clitest.Execute(s.T, "", publish("other-key")...); !strings.Contains(stderr, "--adopt data") {
			s.Errorf("the other sender is not told that the copies are not its own:\n%s", stderr)
		}
		s.wantSame(lastAdoption(), released)
		s.run("", publish("adoption/key")...)
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("adoption/inbox/data")), "kept=kept\n linked=linked\n own=own\n")
	})
}
