//go:build long && linux

package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// All three directories of the source have lost their files. Only the records show that one was a mount point,
// and which of the other two the mirror has created.
func TestStoredMirrorKnowsItsDirectories(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "media", func(s *sample) {
		s.unpack("media")
		s.moveMarks("media/copy/.filemq/receipts", s.path("media/source"))
		s.moveMarks("media/copy/.filemq/directories", s.path("media/source"))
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
		s.moveMarks("tree/copy/.filemq/receipts", s.path("tree/app"))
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

// markTag returns how a mark refers to a path. It does not call tree.Tag, so that a change of that is noticed.
func markTag(path string) string { return fmt.Sprintf("%.6x", sha256.Sum256([]byte(path))) }

// unpackMirror unpacks a source with its copies.
func (s *sample) unpackMirror(dir, receipts string) (source string) {
	s.unpack(filepath.Dir(dir))
	wantLastRecord[fileguard.Receipt](s, receipts)
	source = check.Must(filepath.EvalSymlinks(s.path(dir)))
	s.moveMarks(receipts, source)
	return source
}

// markedDisk matches the end of a mark in a receipt, which refers to the mount point of the source.
var markedDisk = regexp.MustCompile(`"mirror":"\w+(\w{12}")`)

// moveMarks replaces the mount point of the first mark, wherever it occurs, with that of the test's source. Otherwise,
// the source would seem to have lost its disk.
func (s *sample) moveMarks(receipts, source string) {
	if s.release.index(receipts) < 0 { // The earliest releases wrote none.
		return
	}
	first := markedDisk.FindStringSubmatch(s.read(receipts))
	if first == nil { // Up to 0.10.0, only a mirror marked its copies.
		return
	}
	mounts := string(check.Must(os.ReadFile("/proc/self/mounts")))
	point := check.Must(filepath.EvalSymlinks(source))
	for point != "/" && !strings.Contains(mounts, " "+strings.ReplaceAll(point, " ", `\040`)+" ") {
		point = filepath.Dir(point)
	}
	s.replace(receipts, first[1], markTag(point)+`"`)
}

// recordedSource matches how 0.10.0 recorded the source of a mirror: by its path as it was given, and without links.
var recordedSource = regexp.MustCompile(`"directory":"\w+ \w+"`)

// feederSource matches the source of a mirror in .filemq/mirrors, where later releases record it.
var feederSource = regexp.MustCompile(`"source":"\w+"`)

// moveRecordedSource makes an inbox expect its mirror from the test's path, if its release has recorded one.
func (s *sample) moveRecordedSource(inbox, source string) {
	records, tag := inbox+"/.publications-1", transfer.PathTag(source)
	s.write(records, recordedSource.ReplaceAllString(s.read(records), `"directory":"`+tag+" "+tag+`"`))
	s.moveFeederSource(inbox, source)
}

// moveFeederSource is like moveRecordedSource, but also works for a copy of track.
func (s *sample) moveFeederSource(dir, source string) {
	if feeders := dir + "/.filemq/mirrors"; s.release.index(feeders) >= 0 {
		s.write(feeders, feederSource.ReplaceAllString(s.read(feeders), `"source":"`+transfer.PathTag(source)+`"`))
	}
}

// wantNothingSent checks the output of a command that should only have compared or deleted.
func (s *sample) wantNothingSent(output string) {
	s.Helper()
	if strings.Contains(output, `"type":"SENT"`) || strings.Contains(output, `"type":"DELIVERED"`) {
		s.Errorf("content was sent:\n%s", output)
	}
}

// wantNothingAside checks that the copies were recognized, because a first round only moves the others aside.
func (s *sample) wantNothingAside(dir string) {
	s.Helper()
	check.Equal(s.T, "the directory aside", hosttest.Mode(s.path(dir+"/.filemq/aside")), hosttest.Gone)
}

// Without its receipt, the copy of the deleted file would stay.
func TestStoredCopyOfTrackNeedsNoContent(t *testing.T) {
	t.Parallel()
	for name, flag := range map[string]string{"plain": "--archive=false", "mirror": "--mirror"} {
		t.Run(name, func(t *testing.T) {
			eachSample(t, func(s *sample) {
				s.unpack("photos", "mirror")
				s.moveMarks("mirror/.filemq/receipts", s.path("photos"))
				s.write("mirror/own", "mine")
				s.check(os.Remove(s.path("photos/edited"))) // No run of this release has seen it.
				s.wantNothingSent(s.run("", "track", s.path("photos"), s.path("mirror"), flag, "--once"))
				check.Equal(s.T, "the copy", hosttest.Tree(s.T, s.path("mirror")), "own=mine same=first\n")
				aside := check.Must(filepath.Glob(s.path("mirror/.filemq/aside/*/edited")))
				check.Equal(s.T, "the copy that no mirror has seen is aside", len(aside) == 1, name == "mirror")
			})
		})
	}
}

// The copies from --archive become those of the mirror.
func TestStoredInboxBecomesAMirrorWithoutContent(t *testing.T) {
	eachInOwnProcess(t, archivesWith(t, "tree/inbox"), func(s *sample) {
		s.unpack("tree")
		s.check(os.Rename(s.path("tree/config"), s.path("tree/.config")))
		hosttest.SetHome(s, s.path("tree"))
		s.start(nil, "receive", s.path("tree/inbox"), "--archive", "--name", "nas")
		publish := s.inMesh("publish", s.path("tree/app"), "--mirror", "--expect", "nas", "--name", "desk", "--wait", "1m")
		s.wantNothingSent(s.run("", publish...))
		s.check(os.Remove(s.path("tree/app/moved")))
		s.write("tree/app/.env", "second")
		s.run("", publish...)
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("tree/inbox/app")), ".env=second kept->plain plain=first\n")
		s.wantNothingAside("tree/inbox")
	})
}

func TestStoredMarksLetTrackDelete(t *testing.T) {
	t.Parallel()
	const receipts = "mirrors/copy/.filemq/receipts"
	eachSampleWith(t, receipts, func(s *sample) {
		source := s.unpackMirror("mirrors/site", receipts)
		s.check(os.Remove(source + "/deleted"))
		track := []string{"track", source, s.path("mirrors/copy"), "--mirror", "--once"}
		if _, _, stderr := clitest.Execute(s.T, "", track...); !strings.Contains(stderr, "nothing was changed") {
			s.Errorf("a source at another path is not refused:\n%s", stderr)
		}
		s.replace(receipts, markTag(s.home()+"/mirrors/site"), markTag(source))
		s.moveFeederSource("mirrors/copy", source)
		s.wantNothingSent(s.run("", track...))
		check.Equal(s.T, "the copy", hosttest.Tree(s.T, s.path("mirrors/copy")), "kept=kept\n")
		s.wantNothingAside("mirrors/copy")
	})
}

func TestStoredMarksLetPublishDelete(t *testing.T) {
	t.Parallel()
	const receipts = "mirrors/inbox/.senders"
	eachSampleWith(t, receipts, func(s *sample) {
		source := s.unpackMirror("mirrors/site", receipts)
		s.moveRecordedSource("mirrors/inbox", source)
		s.check(os.Remove(source + "/deleted"))
		s.unpack("secret")
		secret := "--secret-file=" + s.path("secret")
		s.start(nil, "receive", s.path("mirrors/inbox"), "--archive", "--name", "nas", secret)
		s.wantNothingSent(s.run("", s.inMesh("publish", source, "--mirror", "--expect", "nas", "--cert", s.path("mirrors/key"), secret, "--wait", "1m")...))
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("mirrors/inbox/site")), "kept=kept\n")
		s.wantNothingAside("mirrors/inbox")
	})
}

// The sender and the marks of the copies fit, so only the record of the mirror shows that the source is another one.
func TestStoredInboxKnowsTheSourceOfItsMirror(t *testing.T) {
	t.Parallel()
	const feeders = "mirrors/inbox/.filemq/mirrors"
	eachSampleWith(t, feeders, func(s *sample) {
		source := s.unpackMirror("mirrors/site", "mirrors/inbox/.senders")
		s.check(os.Remove(source + "/deleted"))
		s.unpack("secret")
		secret := "--secret-file=" + s.path("secret")
		s.start(nil, "receive", s.path("mirrors/inbox"), "--archive", "--name", "nas", secret)
		publish := s.inMesh("publish", source, "--mirror", "--expect", "nas", "--cert", s.path("mirrors/key"), secret, "--wait", "1m")
		if _, _, stderr := clitest.Execute(s.T, "", publish...); !strings.Contains(stderr, "--force") {
			s.Errorf("a source at another path is not refused:\n%s", stderr)
		}
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("mirrors/inbox/site")), "deleted=deleted\n kept=kept\n")
	})
}

// The flag --adopt is still in the unit file, so only the record of adoptions keeps the tree from the next sender.
func TestStoredAdoptionStaysWithItsSender(t *testing.T) {
	t.Parallel()
	const adoptions, receipts = "adoption/inbox/.filemq/adoptions", "adoption/inbox/.senders"
	eachSampleWith(t, adoptions, func(s *sample) {
		source := s.unpackMirror("adoption/data", receipts)
		s.moveRecordedSource("adoption/inbox", source)
		s.check(os.Remove(source + "/deleted"))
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
		if _, _, stderr := clitest.Execute(s.T, "", publish("other-key")...); !strings.Contains(stderr, "another sender mirrors that directory") {
			s.Errorf("the other sender is not refused:\n%s", stderr)
		}
		s.wantSame(lastAdoption(), released, "newest") // Only an unfinished adoption of that release needed it.
		s.wantNothingSent(s.run("", publish("adoption/key")...))
		check.Equal(s.T, "the inbox", hosttest.Tree(s.T, s.path("adoption/inbox/data")), "kept=kept\n linked=linked\n own=own\n")
		s.wantNothingAside("adoption/inbox")
	})
}
