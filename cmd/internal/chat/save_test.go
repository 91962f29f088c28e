package chat

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// writeFiles creates files whose content is their slash-separated name.
func writeFiles(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		path := filepath.Join(dir, name)
		check.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		check.NoError(t, os.WriteFile(path, []byte(name), 0o600))
	}
}

func wantFile(t *testing.T, path, want string) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		t.Errorf("%s contains %q, %v; want %q", path, got, err, want)
	}
}

// offerFiles lets Mia send files whose content is their name, and shows them in the session.
func offerFiles(t *testing.T, c *Session, names ...string) []talk.Message {
	t.Helper()
	mia, _ := c.talk.Guest(strings.Repeat("a", 32))
	var uploads []*talk.Upload
	for _, name := range names {
		u, err := mia.Stage(name, int64(len(name)))
		check.NoError(t, err)
		_, err = u.Append(t.Context(), 0, strings.NewReader(name))
		check.NoError(t, err)
		uploads = append(uploads, u)
	}
	check.NoError(t, mia.Send(t.Context(), talk.Conversation{Room: talk.FirstRoom}, uploads...))
	c.takeEvents()
	return c.seat.Messages(talk.FirstRoom, len(names))
}

func TestSavingNeitherOverwritesNorFollowsLinks(t *testing.T) {
	c, _ := newTestSession(t)
	dir := t.TempDir()
	outside := t.TempDir()
	writeFiles(t, dir, "plan.txt", "plan (2).txt/x", "file", "shared/x")
	want := map[string]string{"plan.txt": "plan (3).txt", "file/a": "file (2)/a", "shared/a": "shared/a"}
	if os.Symlink(outside, filepath.Join(dir, "link")) == nil { // Windows may not allow it
		want["link/a"] = "link (2)/a"
	}
	s := newSaver(c.talk, dir)
	for name, want := range want {
		m := offerFiles(t, c, name)[0]
		path, _, err := s.save(t.Context(), m, func() (string, error) { return name, nil })
		if err != nil || path != filepath.Join(dir, want) {
			t.Errorf("%s is saved as %s, %v; want %s", name, path, err, want)
		}
		wantFile(t, path, name)
	}
	wantFile(t, filepath.Join(dir, "plan.txt"), "plan.txt")

	broken := errors.New("broken")
	_, _, err := s.save(t.Context(), offerFiles(t, c, "last")[0], func() (string, error) { return "", broken })
	if parts, _ := filepath.Glob(filepath.Join(dir, partPrefix+"*")); !errors.Is(err, broken) || len(parts) > 0 {
		t.Errorf("got %v, and these parts are left: %v", err, parts)
	}
}

func TestTheInboxLimitCountsFilesBeingWritten(t *testing.T) {
	c, _ := newTestSession(t)
	dir := t.TempDir()
	writeFiles(t, dir, "a/12345678", formats.ChatReceipts, ".zyre-idle", ".zyre-active")
	s := newSaver(c.talk, dir)
	s.maxBytes = 100
	release, err := s.claim(t.Context(), ".zyre-active", 50)
	check.NoError(t, err)
	defer release()
	check.NoError(t, s.checkSpace(30))
	if err := s.checkSpace(31); !errors.Is(err, talk.ErrNoSpace) {
		t.Errorf("over the limit: %v", err)
	}
}

func TestGetSavesADirectoryAsANewOne(t *testing.T) {
	c, _ := newTestSession(t)
	dir := t.TempDir()
	c.files.saver = newSaver(c.talk, dir)
	writeFiles(t, dir, "src/main.go")
	for _, top := range []string{"src (2)", "src (3)"} {
		for _, m := range offerFiles(t, c, "src/a.go", `src/..\..\.git/hook`) {
			_, err := c.files.get(t.Context(), c.seat, m, nil)
			check.NoError(t, err)
		}
		wantFile(t, filepath.Join(dir, top, "a.go"), "src/a.go")
		wantFile(t, filepath.Join(dir, top, "git", "hook"), `src/..\..\.git/hook`)
	}
}

func TestReceiptsAreCompactedAndSurviveARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	var old strings.Builder
	for i := range 2*maxReceipts - 2 {
		fmt.Fprint(&old, "\n", i)
	}
	check.NoError(t, os.WriteFile(filepath.Join(dir, formats.ChatReceipts), []byte(old.String()), 0o600))
	for _, step := range []struct{ add, kept, forgotten string }{{"a", "0", "b"}, {"b", "50000", "49999"}, {"c", "b", "0"}} {
		r, err := openReceipts(dir)
		check.NoError(t, err)
		check.NoError(t, r.add(step.add))
		r, err = openReceipts(dir)
		check.NoError(t, err)
		if !r.has(step.add) || !r.has(step.kept) || r.has(step.forgotten) {
			t.Errorf("wrong receipts after %+v", step)
		}
	}
}

func TestReceiptsOfVersion1Open(t *testing.T) {
	r, err := openReceipts(filepath.Join("testdata", "inbox-v1"))
	check.NoError(t, err)
	if !r.has("5d41402abc4b2a76b9719d911017c592") || !r.has("7d793037a0760186574b0282f2f435e7") {
		t.Errorf("got %v", r.order)
	}
}

func TestOnlyStalePartsAreRemoved(t *testing.T) {
	dir := t.TempDir()
	for name, age := range map[string]time.Duration{
		".zyre-stale.part": partLifetime + time.Hour, ".zyre-fresh.part": partLifetime - time.Hour,
		"old.part": 2 * partLifetime, ".zyre-other": 2 * partLifetime,
	} {
		writeFiles(t, dir, name)
		check.NoError(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Now().Add(-age)))
	}
	check.NoError(t, removeStaleParts(dir))
	if left, _ := os.ReadDir(dir); len(left) != 3 || disk.Exists(filepath.Join(dir, ".zyre-stale.part")) {
		t.Errorf("left: %v", left)
	}
}

func TestZerosInTheReceiptsAreReportedOnce(t *testing.T) {
	dir := t.TempDir()
	const damaged = "a\n\x00\x00b\n"
	path := filepath.Join(dir, formats.ChatReceipts)
	check.NoError(t, os.WriteFile(path, []byte(damaged), 0o600))
	for _, isFirst := range []bool{true, false} {
		r := check.Must(openReceipts(dir))
		check.Equal(t, "both receipts are known", r.has("a") && r.has("b"), true)
		check.Equal(t, "damage is reported", r.damage != nil, isFirst)
	}
	wantFile(t, path+".damaged", damaged)
}
