package letters_test

import (
	"bytes"
	"compress/gzip"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// releasedAt is when the last letter of the samples was posted, in milliseconds since 1970.
const releasedAt = 1798195916214

// releasedPerson unpacks a sample box: see testdata/README.md. Letters expire, so it moves
// the times in the copy, as if the box had been written a day ago.
func releasedPerson(t *testing.T, name string) *person {
	t.Helper()
	packed, err := os.ReadFile("testdata/v1-" + name + ".db.gz")
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	p := &person{t: t, path: filepath.Join(t.TempDir(), name+".db")}
	data, err := io.ReadAll(r)
	if err := errors.Join(err, os.WriteFile(p.path, data, 0o600)); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite", p.path)
	if err != nil {
		t.Fatal(err)
	}
	shift := time.Now().Add(-24*time.Hour).UnixMilli() - releasedAt
	_, lettersErr := db.Exec("UPDATE letters SET posted = posted + ?1, expires = expires + ?1", shift)
	_, lanesErr := db.Exec("UPDATE lanes SET used = used + ?1", shift)
	if err := errors.Join(lettersErr, lanesErr, db.Close()); err != nil {
		t.Fatal(err)
	}
	p.id, err = letters.NodeID(p.path)
	if err != nil {
		t.Fatal(err)
	}
	p.comes()
	t.Cleanup(p.goes)
	return p
}

// statuses returns all letters of p's box.
func (p *person) statuses() (all []letters.Status) {
	p.t.Helper()
	for s, err := range p.box.Letters(p.t.Context()) {
		if err != nil {
			p.t.Fatal(err)
		}
		all = append(all, s)
	}
	return all
}

// outcomes waits until all letters of p's box are settled, and returns their answers or errors.
func (p *person) outcomes() (all []string) {
	ctx := meshtest.Context(p.t)
	for _, s := range p.statuses() {
		answer, err := p.box.Answer(ctx, s.Key)
		var refusal *service.Failure
		switch {
		case errors.As(err, &refusal):
			all = append(all, fmt.Sprint(refusal.Code, " ", refusal.Text))
		case errors.Is(err, letters.ErrExpired):
			all = append(all, "expired")
		case errors.Is(err, letters.ErrCanceled):
			all = append(all, "canceled")
		case err != nil:
			p.t.Fatalf("%+v: %v", s, err)
		default:
			all = append(all, string(answer))
		}
	}
	return all
}

func wantList(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Fatalf("got %q\nwant %q", got, want)
	}
}

func TestReleasedBoxHasLettersAndNames(t *testing.T) {
	t.Parallel()
	ann := releasedPerson(t, "ann")
	if ann.id != (zyre.ID{1}) {
		t.Errorf("ann has ID %s", ann.id)
	}
	if id, _, err := letters.Find(ann.path, "bob"); err != nil || id != (zyre.ID{2}) {
		t.Errorf("bob has ID %s: %v", id, err)
	}
	var got []string
	for _, s := range ann.statuses() {
		life := s.Expires.Sub(s.Posted).Round(time.Second)
		got = append(got, fmt.Sprintf("%s, to %d %s, %d bytes, %v", s.State, s.To[0], s.Service, s.Size, life))
	}
	wantList(t, got,
		"done, to 2 inbox, 4 bytes, 720h0m0s",
		"failed, to 2 inbox, 7 bytes, 720h0m0s",
		"expired, to 3 inbox, 7 bytes, 1s",
		"canceled, to 3 inbox, 8 bytes, 720h0m0s",
		"sent, to 2 inbox, 7 bytes, 720h0m0s",
		"waiting, to 2 inbox, 3 bytes, 720h0m0s",
		"waiting, to 2 inbox, 3 bytes, 720h0m0s",
		"waiting, to 2 print, 6 bytes, 720h0m0s",
		"waiting, to 2 print, 6 bytes, 720h0m0s",
		"waiting, to 0 scan, 2 bytes, 720h0m0s",
		"waiting, to 2 inbox, 5 bytes, 720h0m0s")
}

func TestReleasedBoxesDeliver(t *testing.T) {
	t.Parallel()
	ann, bob := releasedPerson(t, "ann"), releasedPerson(t, "bob")
	// New letters wait behind the old ones of their lanes.
	ann.posts(letters.Letter{To: bob.id, Body: []byte("four")})
	ann.posts(letters.Letter{To: bob.id, Service: "print", Lane: "urgent", Body: []byte("page 3")})
	bob.goes()
	bob.comes(ann.node)
	var inbox, printed, scanned, replies mail
	err := errors.Join(
		bob.box.Receive("inbox", inbox.take),
		bob.box.Receive("print", printed.take),
		bob.box.Receive("scan", scanned.take),
		ann.box.Receive("inbox", replies.take))
	if err != nil {
		t.Fatal(err)
	}
	wantList(t, ann.outcomes(),
		"first answer to done", "403 not wanted", "expired", "canceled",
		"first answer to handled", // from bob's receipt
		"got one", "got two", "got page 1", "got page 2", "got \x00\xff", "got three", "got four", "got page 3")
	wantList(t, bob.outcomes(), "got reply")
	wantList(t, inbox.list(), "one", "two", "three", "four")
	wantList(t, printed.list(), "page 1", "page 2", "page 3")
	wantList(t, scanned.list(), "\x00\xff")
	wantList(t, replies.list(), "reply")
}

func TestReleasedBoxKeepsTablesOfHandlers(t *testing.T) {
	t.Parallel()
	bob := releasedPerson(t, "bob")
	err := bob.box.Receive("diary", func(ctx context.Context, d *letters.Delivery) (rows []byte, err error) {
		tx, err := d.Begin(ctx)
		if err == nil {
			err = tx.QueryRow("SELECT group_concat(body ORDER BY rowid) FROM diary").Scan(&rows)
		}
		return rows, err
	})
	if err != nil {
		t.Fatal(err)
	}
	key := bob.posts(letters.Letter{Service: "diary"})
	if rows, err := bob.box.Answer(meshtest.Context(t), key); err != nil || string(rows) != "done,handled" {
		t.Errorf("the diary has %q: %v", rows, err)
	}
}
