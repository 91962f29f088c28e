package fileguard

import (
	"context"
	"crypto/sha256"
	"errors"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var errTest = errors.New("injected failure")

func digestOf(text string) filemq.SHA256 { return sha256.Sum256([]byte(text)) }

// openWith returns the receipts of a new directory that contains these files.
func openWith(t *testing.T, files map[string]string, receipts ...Receipt) *Receipts {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		hosttest.WriteFile(t, filepath.Join(dir, name), text)
	}
	s, err := Open(dir, ".receipts", nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	for _, r := range receipts {
		if err := s.Put(r); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

func TestAFileThatCannotBeCheckedIsAnError(t *testing.T) {
	s := Rule{Receipts: openWith(t, map[string]string{"file": "text"}), Owns: func(string) bool { return true }}
	failing := func(context.Context, string) (filemq.SHA256, error) { return filemq.SHA256{}, errTest }
	if _, err := s.Check(t.Context(), "file", filemq.SHA256{}, failing); !errors.Is(err, errTest) {
		t.Errorf("unreadable file: %v", err)
	}
	if _, err := s.Check(t.Context(), "../outside", filemq.SHA256{}, failing); err == nil || errors.Is(err, ErrChanged) || s.Missing("../outside") {
		t.Errorf("a name outside of the directory: %v", err)
	}
	if _, err := s.ReadDigest(t.Context(), "absent"); err == nil {
		t.Error("a missing file has a digest")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := s.ReadDigest(ctx, "file"); !errors.Is(err, context.Canceled) {
		t.Errorf("canceled: %v", err)
	}
}

// fakePartial calls the guard as a store does, and then commit.
type fakePartial struct {
	filemq.Partial
	commit func() (filemq.Entry, error)
}

func (p fakePartial) CommitWith(_ context.Context, _ filemq.Entry, terms Terms) (filemq.Entry, error) {
	if err := terms.Guard(digestOf("new"), false); err != nil {
		return filemq.Entry{}, err
	}
	return p.commit()
}

func TestCommitKeepsTheReceiptValidAtEveryStep(t *testing.T) {
	is := filemq.Entry{Path: "file"}
	before := Receipt{Name: "file", Sender: "ann", SHA256: digestOf("old").String()}
	after := Receipt{Name: "file", Sender: "bob", SHA256: digestOf("new").String()}
	both := after
	both.Before = before.SHA256
	for name, c := range map[string]struct {
		present          filemq.SHA256
		refusal, failure error
		stored           filemq.Entry
		during, want     Receipt
	}{
		"replaced":        {present: digestOf("old"), stored: is, during: both, want: after},
		"created":         {stored: is, during: after, want: after},
		"refused":         {refusal: errTest, want: before},
		"not renamed":     {present: digestOf("old"), failure: errTest, during: both, want: before},
		"renamed, failed": {present: digestOf("old"), failure: errTest, stored: is, during: both, want: after},
	} {
		s := openWith(t, nil, before)
		var during Receipt
		p := fakePartial{commit: func() (filemq.Entry, error) {
			during = s.Get("file")
			return c.stored, c.failure
		}}
		got, err := Terms{Receipts: s}.Commit(t.Context(), p, is, Receipt{Sender: "bob"}, func(filemq.SHA256, bool) (filemq.SHA256, error) { return c.present, c.refusal })
		if got.Path != c.stored.Path || errors.Is(err, errTest) != (c.refusal != nil || c.failure != nil) {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
		if during != c.during || s.Get("file") != c.want || len(s.All()) != 1 {
			t.Errorf("%s: the receipt was %v during the commit, and now there are %v", name, during, s.All())
		}
	}
}

func TestFollowCopiesReceiptsToTheNewNames(t *testing.T) {
	s := openWith(t, nil, Receipt{Name: "dir/a", Sender: "ann"}, Receipt{Name: "dir/b", Sender: "bob"})
	rename := Rename{Files: map[string]string{"dir/a": "DIR/a", "dir/b": "DIR/b"}}
	if err := s.Follow(rename); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"dir/a": "ann", "DIR/a": "ann", "dir/b": "bob", "DIR/b": "bob"} {
		if got := s.Get(name).Sender; got != want {
			t.Errorf("%s is from %q, want %q", name, got, want)
		}
	}
	_ = s.Close()
	rename.Files = map[string]string{"dir/a": "Dir/a"}
	if err := s.Follow(rename); err == nil {
		t.Error("receipts that cannot be written report no error")
	}
}
