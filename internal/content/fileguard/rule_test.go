package fileguard_test

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func sum(text string) filemq.SHA256 { return sha256.Sum256([]byte(text)) }

// plainStore deletes files as a store does.
type plainStore struct {
	dir      string
	flushErr error
}

func (s plainStore) AwaitFlushed(...string) error { return s.flushErr }

func (s plainStore) DeleteWith(name string, _ time.Time, terms fileguard.Terms) error {
	if err := terms.Guard(filemq.SHA256{}, false); err != nil {
		return err
	}
	return os.RemoveAll(filepath.Join(s.dir, name))
}

// An entry is a name in the directory, with its history.
type entry struct {
	name      string // ends in a slash for a directory
	content   string // empty if the file has been removed
	owner     string // "me", "other", or empty if it has no receipt
	delivered string // the content in the receipt
}

// setups are the ways in which the commands use a Rule.
var setups = map[string]fileguard.Rule{
	"track":               {},
	"receive":             {Sender: "me"},
	"receive --overwrite": {Sender: "me", Overwrite: true},
}

func arrange(t *testing.T, r fileguard.Rule, entries ...entry) (fileguard.Rule, plainStore) {
	t.Helper()
	dir := t.TempDir()
	r.Receipts = check.Must(fileguard.Open(dir, ".receipts", nil))
	t.Cleanup(func() { _ = r.Close() })
	r.Store = plainStore{dir: dir}
	if r.Sender != "" {
		r.Owns = func(name string) bool { return r.Get(name).Sender == "me" }
	}
	for _, e := range entries {
		if strings.HasSuffix(e.name, "/") {
			hosttest.Mkdir(t, filepath.Join(dir, e.name), 0o700)
		} else if e.content != "" {
			hosttest.WriteFile(t, filepath.Join(dir, e.name), e.content)
		}
		receipt := fileguard.Receipt{Name: e.name, SHA256: sum(e.delivered).String()}
		if r.Sender != "" {
			receipt.Sender = e.owner
		}
		if e.owner == "me" || receipt.Sender != "" { // a mirror has no other sender
			check.NoError(t, r.Put(receipt))
		}
	}
	return r, plainStore{dir: dir}
}

func TestTheRuleForFiles(t *testing.T) {
	for what, c := range map[string]struct {
		entry
		refusal      error // of a replacement and of a deletion
		isOverridden bool  // Overwrite lifts the refusal
	}{
		"own":                   {entry: entry{"f", "v1", "me", "v1"}},
		"own, modified":         {entry{"f", "v2", "me", "v1"}, fileguard.ErrChanged, true},
		"own, removed":          {entry: entry{"f", "", "me", "v1"}},
		"the user's":            {entry{"f", "v1", "", ""}, fileguard.ErrForeign, false},
		"another's":             {entry{"f", "v1", "other", "v1"}, fileguard.ErrForeign, false},
		"another's, modified":   {entry{"f", "v2", "other", "v1"}, fileguard.ErrForeign, false},
		"another's, removed":    {entry: entry{"f", "", "other", "v1"}},
		"nothing has been here": {entry: entry{"f", "", "", ""}},
	} {
		for setup, r := range setups {
			t.Run(what+"/"+setup, func(t *testing.T) {
				want := c.refusal
				if c.isOverridden && r.Overwrite {
					want = nil
				}
				r, _ := arrange(t, r, c.entry)
				if _, err := r.Check(t.Context(), "f", sum("new"), r.ReadDigest); !errors.Is(err, want) {
					t.Errorf("replacing: %v, want %v", err, want)
				}
				err := r.Delete(t.Context(), "f", time.Now(), filemq.ErrDeclined)
				if !errors.Is(err, want) || errors.Is(err, filemq.ErrDeclined) != (want != nil) {
					t.Errorf("deleting: %v, want %v", err, want)
				}
				check.Equal(t, "the file is gone", r.Missing("f"), want == nil)
				keepsReceipt := c.owner == "other"
				if r.Sender == "" {
					keepsReceipt = errors.Is(want, fileguard.ErrChanged)
				}
				check.Equal(t, "a receipt remains", !r.Get("f").IsTombstone(), keepsReceipt)

				r, _ = arrange(t, setups[setup], c.entry)
				check.Equal(t, "other content is confirmed", check.Must(r.Confirm(t.Context(), "f", sum("new"), r.ReadDigest)), false)
				check.Equal(t, "its content is confirmed", check.Must(r.Confirm(t.Context(), "f", sum(c.content), r.ReadDigest)), c.content != "")
				_, err = r.Check(t.Context(), "f", sum("new"), r.ReadDigest)
				check.Equal(t, "it is foreign afterwards", errors.Is(err, fileguard.ErrForeign), errors.Is(want, fileguard.ErrForeign))
			})
		}
	}
}

func TestAConfirmedFileKeepsItsOwner(t *testing.T) {
	for _, c := range []struct {
		entry
		setup, want string
	}{
		{entry{"f", "v1", "other", "v1"}, "receive", "other"},
		{entry{"f", "v1", "", ""}, "receive --overwrite", ""},
		{entry{"f", "v2", "me", "v1"}, "receive", "me"},
		{entry{"f", "v2", "other", "v1"}, "receive", ""}, // the user's change must not become the other sender's
		{entry{"f", "v2", "other", "v1"}, "receive --overwrite", "other"},
	} {
		r, _ := arrange(t, setups[c.setup], c.entry)
		check.Must(r.Confirm(t.Context(), "f", sum(c.content), r.ReadDigest))
		check.Equal(t, fmt.Sprint(c), r.Get("f"), fileguard.Receipt{Name: "f", Sender: c.want, SHA256: sum(c.content).String()})
	}
}

func TestAFileThatCannotBeFlushedIsNotConfirmed(t *testing.T) {
	r, _ := arrange(t, setups["receive"], entry{"f", "v1", "", ""})
	r.Store = plainStore{flushErr: os.ErrInvalid}
	if isThere, err := r.Confirm(t.Context(), "f", sum("v1"), r.ReadDigest); isThere || !errors.Is(err, os.ErrInvalid) {
		t.Errorf("got %t, %v", isThere, err)
	}
}

func TestTheRuleForChangesOfKind(t *testing.T) {
	own := func(name string) entry { return entry{name, "v1", "me", "v1"} }
	for what, c := range map[string]struct {
		entries      []entry
		name         string // ends in a slash for a directory
		refusal      error
		isOverridden bool
	}{
		"own file to directory":   {entries: []entry{own("x")}, name: "x/"},
		"own file to parent":      {entries: []entry{own("x")}, name: "x/y/z"},
		"modified file":           {[]entry{{"x", "v2", "me", "v1"}}, "x/y", fileguard.ErrChanged, true},
		"the user's file":         {[]entry{{"x", "v1", "", ""}}, "x/", fileguard.ErrForeign, false},
		"another's file":          {[]entry{{"x", "v1", "other", "v1"}}, "x/y", fileguard.ErrForeign, false},
		"own tree":                {entries: []entry{own("x/a"), own("x/b/c"), {name: "x/b/made/"}}, name: "x"},
		"emptied by a command":    {entries: []entry{{name: "x/"}, {"x/a", "", "me", "v1"}}, name: "x"},
		"the user's directory":    {[]entry{{name: "x/"}}, "x", fileguard.ErrForeign, false},
		"with a modified file":    {[]entry{own("x/a"), {"x/b", "v2", "me", "v1"}}, "x", fileguard.ErrChanged, true},
		"with the user's file":    {[]entry{own("x/a"), {"x/b/.c", "v1", "", ""}}, "x", fileguard.ErrForeign, false},
		"with the user's subtree": {[]entry{own("x/a"), {name: "x/b/"}}, "x", fileguard.ErrForeign, false},
		"with another sender's":   {[]entry{own("x/a"), {"x/b", "v1", "other", "v1"}}, "x", fileguard.ErrForeign, false},
		"with nothing in the way": {name: "x/y"},
	} {
		for setup, r := range setups {
			t.Run(what+"/"+setup, func(t *testing.T) {
				want := c.refusal
				if c.isOverridden && r.Overwrite {
					want = nil
				}
				r, store := arrange(t, r, c.entries...)
				release := func(dir string) {
					if filepath.Base(dir) == "made" {
						_ = os.Remove(filepath.Join(store.dir, dir)) // it may be gone
					}
				}
				o, err := r.Obstacles(strings.CutSuffix(c.name, "/"))
				if err == nil {
					err = r.Clear(t.Context(), o, release, func(file string) error { return r.Remove(t.Context(), file) })
				}
				if !errors.Is(err, want) {
					t.Errorf("got %v, want %v", err, want)
				}
				for _, e := range c.entries {
					check.Equal(t, e.name+" is gone", r.Missing(strings.TrimSuffix(e.name, "/")), want == nil)
				}
			})
		}
	}
}
