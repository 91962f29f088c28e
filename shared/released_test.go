package shared

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// releasedAt is when the entries of the sample were written, in milliseconds since 1970.
const releasedAt int64 = 1798195889716

// releasedMap returns the path of a copy of the sample. See testdata/README.md.
func releasedMap(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata")); err != nil {
		t.Fatal(err)
	}
	return filepath.Join(dir, "v1.map")
}

func TestReleasedMap(t *testing.T) {
	long.Only(t)
	t.Parallel()
	ctx, path := meshtest.Context(t), releasedMap(t)
	want := map[string]string{"color": "blue", "empty": "", "größe": "\x00\xff\n\r\n", "guest": "bob"}
	for range 2 { // the second time with a new record
		sm, err := Open(ctx, meshtest.Attach(t, zyretest.Start(t, zyre.Config{})), "lobby", Options{File: path})
		if err != nil {
			t.Fatal(err)
		}
		got := map[string]string{}
		for key, e := range sm.All("") {
			got[key] = string(e.Value)
		}
		delete(got, "hour") // depends on the date
		if !maps.Equal(got, want) {
			t.Errorf("the map has %q, want %q", got, want)
		}
		if e, _ := sm.Get("guest"); e.By != (zyre.ID{2}) || e.Time.UnixMilli() != releasedAt {
			t.Errorf("guest was written by %s at %v", e.By, e.Time)
		}
		want["new"] = "green"
		if err := errors.Join(sm.Set(ctx, "new", []byte("green")), sm.Close(ctx)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := os.Stat(path + ".damaged"); err == nil {
		t.Error("the file counts as damaged")
	}
}

// The engine takes the time as an argument, so this test doesn't depend on the date.
func TestReleasedMapKeepsDeletionsAndTTL(t *testing.T) {
	for _, age := range []time.Duration{time.Hour - time.Millisecond, time.Hour, 20 * 365 * 24 * time.Hour} {
		now := releasedAt + age.Milliseconds()
		state := engine.NewMap(zyre.ID{3}, Limits{})
		f, stored, err := openFile(releasedMap(t), "lobby")
		if err != nil {
			t.Fatal(err)
		}
		f.close()
		for _, message := range stored.Messages {
			if err := state.Load(now, message); err != nil {
				t.Fatal(err)
			}
		}
		// A member that missed the deletion sends the old value.
		const stale = "ZKV1 SET deleted\nstamp: 01a2acd3c6320000-01000000000000000000000000000000\n\nold"
		if err := state.Receive(now, zyre.ID{2}, []byte(stale)); err != nil {
			t.Fatal(err)
		}
		if state.Get("deleted") != nil {
			t.Errorf("after %v, the deleted key is back", age)
		}
		if exists := state.Get("hour") != nil; exists != (age < time.Hour) {
			t.Errorf("after %v, the key with a TTL of one hour exists: %v", age, exists)
		}
	}
}
