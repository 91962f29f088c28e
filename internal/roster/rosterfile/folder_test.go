package rosterfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func initialized(t *testing.T) Dir {
	t.Helper()
	d := Dir(filepath.Join(t.TempDir(), "roster"))
	check.NoError(t, d.Init("office"))
	return d
}

func TestConcurrentChanges(t *testing.T) {
	d := initialized(t)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			if _, err := d.Change(func(c *Content) error { return c.Add(curve.Key{1, byte(i)}, fmt.Sprint("m", i), nil) }); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	r, _, err := d.Open()
	check.NoError(t, err)
	if r.Serial != 9 || len(r.Members) != 9 {
		t.Errorf("roster %d has %d members", r.Serial, len(r.Members))
	}
}

func TestSaveNeverRollsBack(t *testing.T) {
	d := initialized(t)
	first, err := d.Load()
	check.NoError(t, err)
	second, err := d.Change(func(*Content) error { return nil })
	check.NoError(t, err)
	check.NoError(t, d.Save(first))
	wantError(t, d.Save(sample(t)), "no longer belongs")
	if r, err := d.Load(); err != nil || r.Hash != second.Hash {
		t.Errorf("the folder has %+v, %v", r, err)
	}
	check.NoError(t, d.Leave())
	wantError(t, d.Save(second), "has left")
	if _, err := os.Stat(string(d)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("after Leave: %v", err)
	}
}

func TestDamagedDirectoryErrorsSuggestAFix(t *testing.T) {
	d := initialized(t)
	good, err := d.Load()
	check.NoError(t, err)
	for want, text := range map[string][]byte{
		"it was truncated":         good.Text[:len(good.Text)-len("signature \n")-128],
		"not a roster":             nil,
		"a different owner":        sample(t).Text,
		"exceeds the maximum size": make([]byte, maxFile+1),
	} {
		check.NoError(t, os.WriteFile(d.path(formats.Roster), text, 0o600))
		_, _, err := d.Open()
		wantError(t, err, want)
		wantError(t, err, "from another member's directory")
		if err := d.Init("again"); !errors.Is(err, fs.ErrExist) {
			t.Errorf("%s: Found returns %v", want, err)
		}
		check.NoError(t, d.Save(good))
		_, _, err = d.Open()
		check.NoError(t, err)
	}
}

func TestADirectoryIsPrivateAndExclusive(t *testing.T) {
	d := Dir(t.TempDir())
	check.NoError(t, os.WriteFile(d.path("letter.txt"), nil, 0o600))
	wantError(t, d.Init("office"), "contains other files")
	check.NoError(t, os.Remove(d.path("letter.txt")))
	check.NoError(t, os.Chmod(string(d), 0o755))
	check.NoError(t, d.Init("office"))
	if info, err := os.Stat(string(d)); runtime.GOOS != "windows" && (err != nil || info.Mode().Perm() != 0o700) {
		t.Errorf("the folder is %v, %v", info, err)
	}
}

func TestOnlyAnUnconfirmedMemberIsReplaced(t *testing.T) {
	d := initialized(t)
	for _, key := range []curve.Key{{1}, {2}} {
		r, err := d.Admit(key, "gw", nil)
		check.NoError(t, err)
		if len(r.Members) != 2 || r.Members[1].Key != key {
			t.Fatalf("the members are %v", r.Members)
		}
	}
	check.NoError(t, d.Confirm(curve.Key{2}))
	_, err := d.Admit(curve.Key{3}, "gw", nil)
	wantError(t, err, "belongs to the member")
}

// copySample copies the files of a directory in testdata to d.
func copySample(t *testing.T, d Dir, sample string) {
	t.Helper()
	files, err := os.ReadDir(filepath.Join("testdata", sample))
	check.NoError(t, err)
	for _, file := range files {
		data, err := os.ReadFile(filepath.Join("testdata", sample, file.Name()))
		check.NoError(t, err)
		check.NoError(t, os.WriteFile(d.path(file.Name()), data, 0o600))
	}
}

func TestReleasedUnconfirmedMemberCanBeReplaced(t *testing.T) {
	d := Dir(t.TempDir())
	copySample(t, d, "v1")
	copySample(t, d, "v1-invited")
	if replaces, err := d.CheckInvitation("lamp", nil); err != nil || !replaces {
		t.Errorf("a second invitation of lamp: replaces %v, error %v", replaces, err)
	}
	if _, err := d.CheckInvitation("s1", nil); err == nil {
		t.Error("an invitation would replace the confirmed member s1")
	}
}

func TestVersion1Opens(t *testing.T) {
	d := Dir(t.TempDir())
	copySample(t, d, "v1")
	r, _, err := d.Open()
	check.NoError(t, err)
	if r.Serial != 5 || len(r.Members) != 2 || !r.Policy.IsReserved("old") || !r.Policy.Allows(r.Members[1].Key, "write", "readings/s1/t") {
		t.Errorf("the roster is:\n%s", r.Text)
	}
	_, err = d.Change(func(c *Content) error { return c.Remove("s1") })
	check.NoError(t, err)
}
