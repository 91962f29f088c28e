package tree

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// setOrder dates files in the given order, starting at first. "=" joins files with the same time.
func setOrder(t *testing.T, dir string, first time.Time, order string) {
	for i, group := range strings.Fields(order) {
		for name := range strings.SplitSeq(group, "=") {
			check.NoError(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, first.Add(time.Duration(i)*time.Hour)))
		}
	}
}

func modTime(t *testing.T, dir, name string) time.Time {
	info, err := os.Stat(filepath.Join(dir, name))
	check.NoError(t, err)
	return info.ModTime()
}

// copyInOrder copies a directory, checks the order of the copy, and returns the files that got a new time.
func copyInOrder(t *testing.T, from, to, order string) (touched string) {
	t.Helper()
	marker := write(t, t.TempDir(), files{"before": ""})
	s := take(t, from)
	copyTo(t, s, to)
	m, err := Unpack(s.Packed)
	check.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := m.ApplyOrder(ctx, open(t, to), s.Order); err != nil {
		t.Fatalf("applying the order %q failed, or waited for a file dated in the future: %v", order, err)
	}
	write(t, marker, files{"after": ""})
	var previous time.Time
	for group := range strings.FieldsSeq(order) {
		names := strings.Split(group, "=")
		current := modTime(t, to, names[0])
		for _, name := range names {
			if got := modTime(t, to, name); !got.Equal(current) || !got.After(previous) {
				t.Errorf("%s has %v, after %v, in %q", name, got, previous, order)
			}
			if !current.Before(modTime(t, marker, "before")) {
				touched += name
			}
		}
		previous = current
	}
	if !modTime(t, marker, "after").After(previous) {
		t.Error("a job's output would not be newer than its sources")
	}
	return touched
}

func TestFilesKeepTheirOrderAndChangedOnesAreNew(t *testing.T) {
	from := write(t, t.TempDir(), files{"a": "1", "b": "", "c": "3", "d": "4", "sub": "dir"})
	to := t.TempDir()
	for _, step := range []struct {
		edit           files
		order, touched string
	}{
		{nil, "d b=c a", "dbca"},
		{nil, "d b=c a", ""},
		{files{"b": "edited"}, "d c a b", "b"},
		{nil, "d a b c", "c"},                           // only touched
		{files{"a": "an old backup"}, "d a b c", "abc"}, // b and c must stay newer
		{nil, "d a b=c", "bc"},
	} {
		write(t, from, step.edit)
		for _, year := range []int{1971, 2037} { // The caller's clock makes no difference.
			setOrder(t, from, time.Date(year, 1, 1, 0, 0, 0, 0, time.UTC), step.order)
			if got := copyInOrder(t, from, to, step.order); got != step.touched {
				t.Errorf("%q in %d: touched %q, want %q", step.order, year, got, step.touched)
			}
			step.touched = ""
		}
	}
	setOrder(t, to, time.Now().Add(time.Hour), "a")
	if got := copyInOrder(t, from, to, "d a b=c"); got != "abc" {
		t.Errorf("after a job dated a file in the future: touched %q", got)
	}
}

func TestTheOrderIsNotPartOfATreesID(t *testing.T) {
	dir := write(t, t.TempDir(), files{"a": "", "b": ""})
	setOrder(t, dir, time.Now(), "a b")
	first := take(t, dir)
	setOrder(t, dir, time.Now(), "b a")
	if second := take(t, dir); first.ID() != second.ID() || string(first.Order) != "\x00\x01" || string(second.Order) != "\x01\x00" {
		t.Errorf("IDs %s and %s, orders %v and %v", first.ID(), second.ID(), first.Order, second.Order)
	}
}

func TestAMalformedOrderIsRejected(t *testing.T) {
	dir := write(t, t.TempDir(), files{"a": "", "b": ""})
	m, err := Unpack(take(t, dir).Packed)
	check.NoError(t, err)
	for _, order := range []string{"\x00", "\x00\x01\x02", "\x00\xff", strings.Repeat("\xff", 11)} {
		if err := m.ApplyOrder(t.Context(), open(t, dir), []byte(order)); err != errMalformedOrder {
			t.Errorf("%q: got %v", order, err)
		}
	}
}

func TestEqualTimesAreInOrderOnlyOnCoarseFileSystems(t *testing.T) {
	whole, exact := time.Unix(5, 0), time.Unix(5, 1)
	if !follows(whole, whole) || follows(exact, exact) || follows(whole, exact) {
		t.Errorf("got %t, %t and %t", follows(whole, whole), follows(exact, exact), follows(whole, exact))
	}
}
