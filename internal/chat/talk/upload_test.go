package talk

import (
	"context"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// limit gives the fixture a new store on a disk of diskSize bytes that contains nothing else.
func (f *fixture) limit(limits Limits, diskSize int64) {
	cfg := f.filesConfig(f.t.TempDir(), limits)
	cfg.FreeSpace = func(dir string) (int64, int64, bool) {
		free := diskSize
		entries, _ := os.ReadDir(dir)
		for _, entry := range entries {
			info, _ := entry.Info()
			free -= info.Size()
		}
		return free, 30, true
	}
	f.files = attachments.New(cfg)
}

func (f *fixture) staged(s *Seat, name, content string) *Upload {
	f.t.Helper()
	u, err := s.Stage(name, int64(len(content)))
	f.must(err)
	_, err = u.Append(f.t.Context(), 0, strings.NewReader(content))
	f.must(err)
	return u
}

// wantLargest checks that size is exactly the largest file that a seat can stage, and why.
func (f *fixture) wantLargest(s *Seat, size int64, want error, reason string) {
	f.t.Helper()
	if _, err := s.Stage("a", size+1); !errors.Is(err, want) || !strings.Contains(err.Error(), reason) {
		f.t.Errorf("%d bytes: got %v, want %q", size+1, err, reason)
	}
	u, err := s.Stage("a", size)
	f.must(err)
	u.Discard()
}

func (f *fixture) storedNames() (names []string) {
	entries, _ := os.ReadDir(f.files.Path(""))
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	return names
}

func storedBytes(s *attachments.Store) (total int64) {
	for _, entry := range check.Must(os.ReadDir(s.Path(""))) {
		total += check.Must(entry.Info()).Size()
	}
	return total
}

// isStaged reports whether an upload still accepts content.
func isStaged(u *Upload) bool {
	_, err := u.Append(context.Background(), -1, nil)
	return errors.Is(err, ErrOffset)
}

func TestUploadResumesAtItsOffset(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	u, err := mia.Stage("dir/a.txt", 6)
	f.must(err)
	broken := errors.New("broken")
	for _, step := range []struct {
		offset  int64
		content io.Reader
		want    int64
		err     error
	}{
		{0, io.MultiReader(strings.NewReader("abc"), iotest.ErrReader(broken)), 3, broken},
		{2, strings.NewReader("cdef"), 3, ErrOffset},
		{4, strings.NewReader("ef"), 3, ErrOffset},
		{3, strings.NewReader("defg"), 3, ErrTooLarge},
		{3, strings.NewReader("de"), 5, nil},
	} {
		if got, err := u.Append(t.Context(), step.offset, step.content); got != step.want || !errors.Is(err, step.err) {
			t.Errorf("at %d: got %d, %v; want %d, %v", step.offset, got, err, step.want, step.err)
		}
	}
	complete := f.staged(mia, "b", "b")
	check.Equal(t, "incomplete", mia.Send(t.Context(), Conversation{Room: FirstRoom}, complete, u) != nil, true)
	_, err = u.Append(t.Context(), 5, strings.NewReader("f"))
	f.must(err)
	check.Equal(t, "by another seat", f.host.Send(t.Context(), Conversation{Room: FirstRoom}, u) != nil, true)
	check.Equal(t, "to another room", mia.Send(t.Context(), Conversation{Room: "TEA"}, u) != nil, true)
	check.Equal(t, "twice in a batch", mia.Send(t.Context(), Conversation{Room: FirstRoom}, u, u) != nil, true)
	check.Equal(t, "nothing", mia.Send(t.Context(), Conversation{Room: FirstRoom}) != nil, true)
	check.Equal(t, "still staged", isStaged(u) && isStaged(complete), true)
	_, isVisible := f.host.Upload(u.ID())
	check.Equal(t, "visible to another seat", isVisible, false)

	complete.Discard()
	f.must(mia.Send(t.Context(), Conversation{Room: FirstRoom}, u))
	m := f.want(FirstRoom, "")[0]
	check.Equal(t, "name", m.File.Name, "dir/a.txt")
	check.Equal(t, "batch", m.Batch, Batch{})
	check.Equal(t, "digest", m.File.Matches(t.Context(), strings.NewReader("abcdef")), true)
	check.Equal(t, "files", strings.Join(f.storedNames(), " "), m.File.SHA256)
	check.Equal(t, "sent again", mia.Send(t.Context(), Conversation{Room: FirstRoom}, u), attachments.ErrUploadGone)
	_, err = u.Append(t.Context(), 6, strings.NewReader(""))
	check.Equal(t, "append after sending", err, attachments.ErrUploadGone)
}

func TestEditHashesAgain(t *testing.T) {
	f := newFixture(t)
	u := f.staged(f.host, "a", "secret")
	f.must(u.Edit(t.Context(), func(file *os.File) (bool, error) { return true, file.Truncate(3) }))
	f.must(f.host.Send(t.Context(), Conversation{Room: FirstRoom}, u))
	check.Equal(t, "digest", f.want(FirstRoom, "")[0].File.Matches(t.Context(), strings.NewReader("sec")), true)

	u = f.staged(f.host, "b", "secret")
	err := u.Edit(t.Context(), func(file *os.File) (bool, error) { return true, file.Truncate(7) })
	check.Equal(t, "grown", errors.Is(err, ErrTooLarge), true)
	check.Equal(t, "staged", isStaged(u), false)
}

func TestSizeLimitsOfUploads(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.limit(Limits{}, 1<<50)
	f.wantLargest(f.host, MaxFile, ErrTooLarge, "limited to 4 GiB")
	f.wantLargest(mia, MaxFile, ErrTooLarge, "4 GiB (--max-upload)")
	_, err := mia.Stage("a", -1)
	check.Equal(t, "negative size", err != nil, true)

	f.limit(Limits{Upload: 100, File: 1536}, 1<<50)
	f.wantLargest(mia, 100, ErrTooLarge, "100 bytes (--max-upload)")
	f.wantLargest(f.host, 1536, ErrTooLarge, "1.5 KiB (--max-file)")
	check.Equal(t, "guest's maximum", mia.MaxUpload(), 100)
	check.Equal(t, "host's maximum", f.host.MaxUpload(), 1536)
	_, err = f.StageLocal("a", 2000)
	check.Equal(t, "local file", err, nil)
}

func TestReserveCountsConcurrentUploads(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.limit(Limits{Reserve: -1}, 100)
	f.wantLargest(mia, 70, ErrNoSpace, "30 bytes of the disk must stay free")

	f.limit(Limits{Reserve: 20}, 100)
	u, err := mia.Stage("a", 50)
	f.must(err)
	f.wantLargest(mia, 30, ErrNoSpace, "--reserve")
	_, err = u.Append(t.Context(), 0, strings.NewReader("0123456789"))
	f.must(err)
	f.wantLargest(mia, 30, ErrNoSpace, "--reserve") // written bytes do not count twice
	f.wantLargest(f.host, 60, ErrNoSpace, "--reserve")
	u.Discard()
	f.wantLargest(f.host, 80, ErrNoSpace, "--reserve")
}

func TestInboxLimitEvictsOnlyCachedCopies(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.limit(Limits{Inbox: 100}, 1<<50)
	f.must(f.host.Attach(t.Context(), FirstRoom, "host's", strings.NewReader(strings.Repeat("h", 90))))
	f.must(mia.Attach(t.Context(), FirstRoom, "guest's", strings.NewReader(strings.Repeat("g", 40))))
	f.enter(bobID, "bob", version)
	r := f.roomRecord("")
	r.File = File{Name: "cached", Size: 25, SHA256: miaID + tomID}
	f.receive(bobID, packet{Record: &r})
	f.must(os.WriteFile(f.files.Path(r.File.SHA256), make([]byte, 25), 0o600))
	_, err := mia.Stage("pending", 10)
	f.must(err)

	_, err = mia.Stage("a", 51)
	check.Equal(t, "too large", errors.Is(err, ErrNoSpace), true)
	u, err := mia.Stage("a", 25)
	f.must(err)
	u.Discard()
	check.Equal(t, "evicted needlessly", f.files.Exists(r.File.SHA256), true)
	f.wantLargest(mia, 50, ErrNoSpace, "100 bytes (--max-inbox)")
	check.Equal(t, "cached", f.files.Exists(r.File.SHA256), false)
	check.Equal(t, "files", len(f.storedNames()), 3)
}

func TestEachGuestHasAQuotaOfStagedFiles(t *testing.T) {
	f := newFixture(t)
	f.limit(Limits{}, 1<<50)
	mia := f.admit(miaID, "Mia")
	tom := f.admit(tomID, "Tom")
	for _, s := range []*Seat{mia, mia, tom, tom, f.host, f.host, f.host} {
		_, err := s.Stage("video", MaxFile)
		f.must(err)
	}
	f.wantLargest(mia, 0, ErrNoSpace, "a guest can upload up to 8 GiB")
	f.wantLargest(f.admit(strings.Repeat("c", model.GuestDigits), "Kim"), MaxFile, ErrTooLarge, "--max-upload")
}

func TestStagedFilesAreLimitedInNumber(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for range MaxBatch {
		_, err := f.host.Stage("a", 0)
		f.must(err)
	}
	_, err := f.host.Stage("a", 0)
	check.Equal(t, "refused", errors.Is(err, ErrNoSpace), true)
	f.must(f.files.Close())
	check.Equal(t, "files after closing", len(f.storedNames()), 0)
}

func TestAStoredFileIsVerifiedOnce(t *testing.T) {
	f := newFixture(t)
	f.must(f.host.Attach(t.Context(), FirstRoom, "a", strings.NewReader("abc")))
	file := f.want(FirstRoom, "")[0].File
	path := f.files.Path(file.SHA256)
	at := time.Now().Add(-time.Minute)
	write := func(content string, at time.Time) {
		f.must(errors.Join(os.WriteFile(path, []byte(content), 0o600), os.Chtimes(path, at, at)))
	}
	write("abc", at)
	check.Equal(t, "touched", f.files.Has(t.Context(), file), true)
	check.Equal(t, "other size", f.files.Has(t.Context(), File{Size: 4, SHA256: file.SHA256}), false)
	write("abd", at)
	check.Equal(t, "not read again", f.files.Has(t.Context(), file), true)
	write("abd", at.Add(2*time.Second))
	check.Equal(t, "modified", f.files.Has(t.Context(), file), false)
}

func TestPruningSparesPinnedAndStagedFiles(t *testing.T) {
	f := newFixture(t)
	f.must(f.host.Attach(t.Context(), FirstRoom, "pinned", strings.NewReader("a")))
	pinned := f.want(FirstRoom, "")[0].File
	_, err := f.Pin(pinned)
	f.must(err)
	u := f.staged(f.host, "staged", "b")
	f.must(os.WriteFile(f.files.Path("left.upload"), nil, 0o600))
	f.files.Prune()
	check.Equal(t, "upload of an earlier run", f.files.Exists("left.upload"), false)

	f.must(f.host.Attach(t.Context(), FirstRoom, "evicted", strings.NewReader("c")))
	f.files.SetQuota(0)
	f.files.Prune()
	check.Equal(t, "files", len(f.storedNames()), 2)
	check.Equal(t, "kept", f.files.Exists(pinned.SHA256) && f.files.Exists(u.ID()+".upload"), true)
	_, err = f.Pin(f.want(FirstRoom, "", "")[1].File)
	check.Equal(t, "pinning an evicted file", errors.Is(err, os.ErrNotExist), true)
}

func TestPinnedFilesStayWithinTheQuota(t *testing.T) {
	f := newFixture(t)
	for _, text := range []string{"aa", "bb", "cc"} {
		f.must(f.host.Attach(t.Context(), FirstRoom, text, strings.NewReader(text)))
	}
	f.files.SetQuota(4)
	for i, m := range f.want(FirstRoom, "", "", "") {
		_, err := f.Pin(m.File)
		check.Equal(t, "refused", errors.Is(err, ErrNoSpace), i == 2)
	}
	f.files.Prune()
	check.Equal(t, "files", len(f.storedNames()), 2)
}
