package talk

import (
	"context"
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/service"
)

func TestFileRequestsAreValidated(t *testing.T) {
	f := newFixture(t)
	f.enter(bobID, "bob", version)
	f.must(f.host.Attach(t.Context(), FirstRoom, "a", strings.NewReader("content")))
	sum := f.want(FirstRoom, "")[0].File.SHA256
	for _, tt := range []struct {
		request fileRequest
		code    int
		body    string
	}{
		{fileRequest{sum, 0}, 0, "content"},
		{fileRequest{sum, 3}, 0, "tent"},
		{fileRequest{sum, -1}, 400, ""},
		{fileRequest{"../files/" + sum, 0}, 400, ""},
		{fileRequest{miaID + tomID, 0}, 404, ""},
	} {
		body, err := f.serveFile(t.Context(), &service.Request{Caller: bobID, Body: encode(tt.request)})
		if codeOf(err) != tt.code || string(body) != tt.body {
			t.Errorf("%+v: %q, %v", tt.request, body, err)
		}
	}
	if taken := f.take(Taken); len(taken) != 1 || taken[0].Who.Name != "bob" || f.IsSendingFile() {
		t.Errorf("events: %+v", taken)
	}
}

func TestTheHostIsToldOnlyOfItsOwnFiles(t *testing.T) {
	f := newFixture(t)
	mia := f.admit(miaID, "Mia")
	f.must(f.host.Attach(t.Context(), FirstRoom, "ann's", strings.NewReader("a")))
	f.must(mia.Attach(t.Context(), FirstRoom, "Mia's", strings.NewReader("b")))
	for _, m := range f.want(FirstRoom, "", "") {
		for _, seat := range []*Seat{f.host, mia} {
			_, err := fetch(t.Context(), seat, m, nil)
			f.must(err)
		}
	}
	if taken := f.take(Taken); len(taken) != 1 || taken[0].Who.Guest != miaID || taken[0].Message.File.Name != "ann's" {
		t.Errorf("events: %+v", taken)
	}
}

func TestAStoredFileMustMatchItsAnnouncement(t *testing.T) {
	f := newFixture(t)
	file, err := f.files.add(t.Context(), strings.NewReader("abc"))
	f.must(err)
	path := f.files.path(file.SHA256)
	wantEqual(t, "original", hasContent(path, file), true)
	wantEqual(t, "other size", hasContent(path, File{Size: 4, SHA256: file.SHA256}), false)
	f.must(os.WriteFile(path, []byte("abd"), 0o600))
	wantEqual(t, "other content", hasContent(path, file), false)
}

func TestOneDownloadAtATime(t *testing.T) {
	s := newFileStore("")
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	release, _ := s.claim(t.Context(), "a")
	_, err := s.claim(canceled, "a")
	wantEqual(t, "second claim", err, context.Canceled)
	release()
	_, err = s.claim(canceled, "a")
	wantEqual(t, "claim after the release", err, nil)
}

func TestOnlyATemporaryStoreIsDeleted(t *testing.T) {
	for stateDir, isDeleted := range map[string]bool{"": true, t.TempDir(): false} {
		s := newFileStore(stateDir)
		dir, err := s.ensureDir()
		wantEqual(t, "error", errors.Join(err, s.close()), nil)
		_, err = s.add(t.Context(), strings.NewReader("late"))
		wantEqual(t, "refuses files", err != nil, true)
		_, err = os.Stat(dir)
		wantEqual(t, "deleted", errors.Is(err, os.ErrNotExist), isDeleted)
	}
}

func TestAttachmentsAreLimitedInSize(t *testing.T) {
	s := newFileStore(t.TempDir())
	wantEqual(t, "limit", s.maxFile, 4<<30)
	s.maxFile = 3
	if _, err := s.add(t.Context(), strings.NewReader("abcd")); err == nil || !strings.Contains(err.Error(), "limited to 4 GiB") {
		t.Errorf("over the limit: %v", err)
	}
	if left, _ := os.ReadDir(s.path("")); len(left) > 0 {
		t.Errorf("files are left: %v", left)
	}
	if file, err := s.add(t.Context(), strings.NewReader("abc")); err != nil || file.Size != 3 {
		t.Errorf("at the limit: %+v, %v", file, err)
	}
}
