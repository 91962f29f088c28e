//go:build long && linux

package main

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk/appendfile"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

// wantLastRecord checks that a journal's last line, which is the final record of a file, is read without losing a field.
func wantLastRecord[R appendfile.Record](s *sample, name string) {
	s.Helper()
	lines := s.objects(s.read(name), "")
	root, err := os.OpenRoot(s.dir)
	s.check(err)
	defer root.Close()
	records, err := appendfile.Read[R](root, name)
	s.check(err)
	last := lines[len(lines)-1]
	var found []object
	for _, record := range records {
		if record.Key() == last["file"] || record.Key() == last["name"] {
			text, err := json.Marshal(record)
			s.check(err)
			found = append(found, s.objects(string(text), "")...)
		}
	}
	s.wantSame(found, []object{last})
}

// The device accepts the next version only from the same key, and only if it knows the receipt of the last.
func TestStoredRollOutContinues(t *testing.T) {
	eachInOwnProcess(t, newestUnlessLong(archivesWith(t, "inbox")), func(s *sample) {
		s.unpack("inbox", "firmware", "secret", ".config")
		wantLastRecord[engine.Record](s, "inbox/.publications-1")
		wantLastRecord[engine.JournalEntry](s, "inbox/.results-1")
		wantLastRecord[fileguard.Receipt](s, "inbox/.senders")

		const ledger = ".config/zyre/publications-1.json"
		before := s.objects(s.read(ledger), "")[0]
		hosttest.SetHome(s, s.dir)
		s.start(nil, "receive", s.path("inbox"), "--name", "lamp", "--secret-file", s.path("secret"), "--", "tee", "-a", s.path("installed"))
		s.write("firmware/fw", "v3\n")
		publisher := s.run("", s.inMesh("publish", s.path("firmware/fw"), "--expect", "lamp", "--wait", "1m", "--secret-file", s.path("secret"))...)
		s.wantSameNode(publisher, "publisher", "key")
		clitest.WantFile(s.T, s.path("installed"), "v3\n")

		after := s.objects(s.read(ledger), "")[0]
		if after["origin"] != before["origin"] || after["counter"] != 3.0 {
			s.Errorf("the ledger %v does not continue %v", after, before)
		}
		first := func(ledger object) []object { return []object{ledger["entries"].([]any)[0].(object)} }
		s.wantSame(first(after), first(before))
	})
}

// The first bulb failed in its turn and is now offline, so only the stored turns can keep the image from the second.
func TestStoredBatchesStayStopped(t *testing.T) {
	eachInOwnProcess(t, newestUnlessLong(archivesWith(t, "batches/config/zyre/rollouts-1")), func(s *sample) {
		s.unpack("batches")
		s.check(os.Rename(s.path("batches/config"), s.path("batches/.config")))
		hosttest.SetHome(s, s.path("batches"))
		s.start(nil, "receive", s.path("batches/bulb-2"), "--name", "bulb-2", "--", "true")
		publisher := s.start(nil, "publish", s.path("batches/fw"), "--stay", "--batch", "1", "--expect", "bulb-1,bulb-2")
		publisher.Want(`"type":"RESULTS"`)
		publisher.Interrupt()
		s.wantSame(s.objects(publisher.Stdout.String(), "RESULTS")[:1], []object{{"ok": false, "stopped": true}})
		publisher.Want(`"type":"FAILED","device":"bulb-1"`)
		publisher.Want(`"type":"UNTOUCHED","device":"bulb-2"`)
	})
}

// A file in the copy is kept only if it was modified after its delivery.
func TestStoredMirrorContinues(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("photos", "mirror")
		wantLastRecord[fileguard.Receipt](s, "mirror/.filemq/receipts")
		s.write("mirror/edited", "mine")
		s.write("photos/edited", "the second version")
		s.write("photos/same", "the second version")
		track := clitest.Start(s.T, nil, "track", s.path("photos"), s.path("mirror"), "--json")
		for _, name := range []string{"same", "edited"} {
			track.Want(`"type":"DELIVERED","file":"` + name)
			clitest.WantFile(s.T, s.path("mirror/"+name), "the second version")
		}
		clitest.WantFile(s.T, s.path("mirror/edited.changed-1"), "mine")
		if kept, _ := filepath.Glob(s.path("mirror/same.*")); len(kept) > 0 {
			s.Errorf("%v was not modified, but is kept", kept)
		}
	})
}

// The job log says that jobs 1 and 2 have passed, and the index of returned files that job 2 had a file.
func TestStoredFarmRunResumes(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("src", "zyre-results", "jobs.tsv")
		s.start(nil, "serve", "build", "--workspace", s.path("jobs"), "--", "sh", "-c", "{ cat; printf ' again'; } >out")
		call := s.inMesh("call", "build", "--each", "--with", s.path("src"), "--return", "out", "--results", s.path("zyre-results"), "--wait", "1m")
		s.check(os.Remove(s.path("zyre-results/2/out")))
		// The digest of a tree depends on the compressor of the Go release, and results count only under the same digest.
		s.run("one\n", append(call, "--joblog", s.path("new.tsv"), "--results", s.path("new"))...)
		tree := regexp.MustCompile(`\tt[0-9a-f]{8}\t`)
		s.replace("jobs.tsv", tree.FindString(s.read("jobs.tsv")), tree.FindString(s.read("new.tsv")))
		s.run("one\ntwo\nthree\n", append(call, "--joblog", s.path("jobs.tsv"), "--resume", "--idempotent")...)
		for job, want := range []string{"one", "two again", "three again"} {
			clitest.WantFile(s.T, s.path(fmt.Sprintf("zyre-results/%d/out", job+1)), want)
		}
	})
}

func TestStoredChatOpens(t *testing.T) {
	t.Parallel()
	eachSlowSample(t, func(s *sample) {
		s.unpack("chat")
		port := s.moveWindow("chat/open", "chat-ann")
		_, token, _ := strings.Cut(fmt.Sprint(s.printed("chat-ann", "PAGE")[0]["url"]), "?")

		ann := s.start(strings.NewReader(""), "chat", "--state", s.path("chat"), "--open", "--web", "127.0.0.1:0", "--wait", "1ms")
		ann.Want(`"type":"WINDOW"`)
		ann.Want(token)
		ann.Want(`"name":"plan.txt"`)
		ann.Want(`"name":"notes.txt"`)
		output := completeLines(ann)
		s.wantSameNode(output, "chat-ann", "peer", "name")
		if got := fmt.Sprint(s.objects(output, "WINDOW")[0]["url"]); !strings.Contains(got, ":"+port+"/") {
			s.Errorf("the window has moved from port %s to %s", port, got)
		}
		var history []string
		for _, message := range s.objects(output, "HISTORY") {
			file, _ := message["file"].(object)
			history = append(history, fmt.Sprint(message["name"], " ", message["frames"], " ", file["name"]))
		}
		slices.Sort(history) // the two wrote concurrently
		want := []string{"ann [] plan.txt", "ann [hello] <nil>", "bob [] notes.txt", "bob [good morning] <nil>"}
		if !slices.Equal(history, want) {
			s.Errorf("got the history %q, want %q", history, want)
		}
		clitest.WantFile(s.T, s.path(fmt.Sprintf("chat/open/files/%x", sha256.Sum256([]byte("draft\n")))), "draft\n")
	})
}

// Messages leave the history file when they expire, so the test empties it. All that remains is in the archive.
func TestStoredChatArchiveOpens(t *testing.T) {
	t.Parallel()
	eachSampleWith(t, "chat-dave/open/archive", func(s *sample) {
		s.unpack("chat-dave")
		const history = "chat-dave/open/history.jsonl"
		written, err := os.Stat(s.path(history))
		s.check(err)
		header, _, _ := strings.Cut(s.read(history), "\n")
		s.write(history, header+"\n")
		if s.release.index("chat-dave/open/archive/files") >= 0 { // Up to 0.9.0, this may have the only copy.
			s.check(os.RemoveAll(s.path("chat-dave/open/files")))
		}

		const day = 24 * time.Hour
		options := talk.Options{Dir: s.path("chat-dave"), Now: func() time.Time { return written.ModTime().Add(60 * day) }}
		dave, err := talk.Start(s.Context(), zyre.Config{Interface: "lo", BeaconPort: -1}, options)
		s.check(err)
		defer func() { s.check(errors.Join(dave.Close(s.Context()), dave.Node().Close(s.Context()))) }()
		if keep := dave.Keep(); keep != 90*day {
			s.Errorf("the chat keeps messages for %v, want 90 days", keep)
		}
		var archived []string
		for _, m := range slices.Concat(dave.Archived(talk.FirstRoom), dave.Archived(talk.Whispers)) {
			archived = append(archived, m.From.Name+": "+m.Text+m.File.Name)
		}
		if want := []string{"dave: for the record", "dave: agenda.txt", "dave: buy milk"}; !slices.Equal(archived, want) {
			s.Errorf("the archive contains %q, want %q", archived, want)
		}
		clitest.WantFile(s.T, s.path(fmt.Sprintf("chat-dave/open/files/%x", sha256.Sum256([]byte("agenda\n")))), "agenda\n")
		if _, err := os.Stat(s.path("chat-dave/open/archive/files")); !errors.Is(err, os.ErrNotExist) {
			s.Errorf("the links to kept attachments remain: %v", err)
		}
	})
}
