//go:build long && linux

package main

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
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

func TestStoredInboxUpdatesItsLinksAndHiddenFiles(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "tree/inbox", func(s *sample) {
		s.changeTree()
		s.start(nil, "receive", s.path("tree/inbox"), "--archive", "--name", "nas")
		s.run("", s.inMesh("publish", s.path("tree/app"), "--archive", "--expect", "nas", "--name", "desk", "--wait", "1m")...)
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("tree/inbox/app")), ".env=second kept->plain moved->.env plain=first\n")
	})
}
