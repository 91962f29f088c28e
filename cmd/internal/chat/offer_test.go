package chat

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTypedPath(t *testing.T) {
	home := hosttest.NewHome(t)
	t.Chdir(t.TempDir())
	check.NoError(t, os.WriteFile("'quoted'", nil, 0o600))
	for typed, want := range map[string]string{
		"a b.txt":       "a b.txt",
		"'a b.txt'":     "a b.txt",
		`"a b.txt"`:     "a b.txt",
		`'a b.txt"`:     `'a b.txt"`,
		"'quoted'":      "'quoted'",
		"'":             "'",
		"~/a":           filepath.Join(home, "a"),
		"'~/a b'":       filepath.Join(home, "a b"),
		`my\ notes.txt`: "my notes.txt",
		"sub/~/file":    "sub/~/file",
	} {
		check.Equal(t, typed, typedPath(typed), want)
	}
}

func TestArgumentsOfFile(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFiles(t, ".", "my", "notes.txt", "my notes.txt", "a.jpg", "b.jpg", ".c.jpg", "x[1].txt", "x1.txt", "Ann's.txt",
		"trip/day 1/a.jpg", "trip/.git/config", "trip/.hidden", "empty/.keep", "our photos/p.png")
	for argument, want := range map[string]string{
		"my notes.txt":         "my notes.txt",
		`"my" notes.txt`:       "my|notes.txt",
		`a.jpg "my notes.txt"`: "a.jpg|my notes.txt",
		"*.jpg a.jpg":          "a.jpg|b.jpg",
		".*.jpg":               ".c.jpg",
		"x[1].txt Ann's.txt":   "x[1].txt|Ann's.txt",
		"trip/ b.jpg":          "trip/day 1/a.jpg|b.jpg",
		"our photos/*.png":     "p.png",
		"a.jpg missing b.jpg":  "missing: there is no such file",
		"no such name":         "no such name: there is no such file",
		"*.gif":                "*.gif: there is no such file",
		"empty":                "empty contains no files to send (hidden files and links are skipped)",
	} {
		s, err := selectFiles(argument, secrets.Set{})
		var names []string
		for _, f := range s.files {
			names = append(names, f.name)
		}
		if err != nil {
			names = []string{err.Error()}
		}
		if got := strings.Join(names, "|"); got != want {
			t.Errorf("/file %s: got %q, want %q", argument, got, want)
		}
	}
	want := 2
	if os.Symlink(filepath.Join("..", "a.jpg"), filepath.Join("trip", "link")) == nil { // Windows may not allow it
		want++
	}
	if s, err := selectFiles("trip", secrets.Set{}); err != nil || s.skipped != want {
		t.Errorf("got %+v, %v", s, err)
	}
	full := selection{files: make([]localFile, talk.MaxBatch-1)}
	check.NoError(t, full.addPath("a.jpg"))
	if err := full.addPath("b.jpg"); !errors.Is(err, errTooManyFiles) {
		t.Errorf("too many files: %v", err)
	}
}

func TestASnapshotAllowsOnlyGrowth(t *testing.T) {
	c, _ := newTestSession(t)
	dir := t.TempDir()
	writeFiles(t, dir, "log")
	for size, isValid := range map[int64]bool{2: true, 3: true, 4: false} {
		u, err := c.talk.StageLocal("log", size)
		check.NoError(t, err)
		if err := u.CopyFile(t.Context(), filepath.Join(dir, "log")); (err == nil) != isValid {
			t.Errorf("%d bytes expected: %v", size, err)
		}
	}
}

func TestPublishedNamesAreNumbered(t *testing.T) {
	var room []talk.Message
	for i, sum := range []string{"x", "y", "x"} {
		room = append(room, talk.Message{ID: strconv.Itoa(i), File: talk.File{Name: "v1.0/plan", SHA256: sum}})
	}
	if got := namesInInbox(room); !maps.Equal(got, map[string]string{"0": "v1.0/plan", "1": "v1.0/plan (2)", "2": "v1.0/plan"}) {
		t.Errorf("got %v", got)
	}
}

// Programs attribute a published file to the host.
func TestOnlyTheHostsOwnFilesArePublished(t *testing.T) {
	c, _ := newTestSession(t)
	check.NoError(t, c.talk.DeviceSeat().Attach(t.Context(), talk.FirstRoom, "device's", strings.NewReader("")))
	check.NoError(t, c.seat.Attach(t.Context(), talk.FirstRoom, "host's", strings.NewReader("")))
	offerFiles(t, c, "guest's")
	if waiting := c.files.unpublished[talk.FirstRoom]; len(waiting) != 1 || waiting[0].File.Name != "host's" {
		t.Errorf("got %+v", waiting)
	}
}

func TestCompleteFiles(t *testing.T) {
	c, _ := newTestSession(t)
	offerFiles(t, c, "plan.txt")
	t.Chdir(t.TempDir())
	writeFiles(t, ".", "my notes.txt", "photo1.jpg", "photo2.jpg", "trip/a.jpg", "trip/.hidden")
	dir := "trip" + string(filepath.Separator)
	for typed, want := range map[string]string{
		"/file ph": "/file photo", "/file my n": "/file my notes.txt", `/file "m`: `/file "my notes.txt`, "/file x": "/file x",
		"/file photo1.jpg t": "/file photo1.jpg " + dir, "/file " + dir: "/file " + dir + "a.jpg",
		"/send Mia ph": "/send Mia photo", "/send M": "/send Mia ", "/get p": "/get plan.txt", "/get a": "/get all",
	} {
		check.Equal(t, typed, c.complete(typed), want)
	}
}

func TestSecretsAreNotOffered(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"notes", "pass", "mesh/roster", "mesh/key_secret"} {
		hosttest.WriteFile(t, name, "text")
	}
	for _, argument := range []string{".", "*"} {
		s, err := selectFiles(argument, secrets.InUse("pass"))
		if err != nil || len(s.files) != 1 || !slices.Equal(s.withheld, []string{"mesh", "pass"}) {
			t.Errorf("%s: %+v, %v", argument, s, err)
		}
	}
	if _, err := selectFiles("mesh/key_secret", secrets.Set{}); !errors.Is(err, secrets.ErrWithheld) {
		t.Errorf("a key by its name: %v", err)
	}
}
