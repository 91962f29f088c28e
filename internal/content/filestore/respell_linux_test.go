package filestore

import (
	"slices"
	"testing"
	"time"
)

func TestADeliveryThatChangesOnlyTheCase(t *testing.T) {
	cfg := quick(foldingMount(t))
	s := open(t, cfg)
	send := func(names ...string) {
		t.Helper()
		for _, name := range names {
			if err := deliver(t, s, name, []byte("text")); err != nil {
				t.Fatal(err)
			}
		}
	}
	remove := func(name string) {
		t.Helper()
		if err := s.Delete(t.Context(), name, time.Now()); err != nil {
			t.Fatal(err)
		}
	}
	send("a", "b", "dir/sub/1", "dir/sub/2", "kept/1", "kept/2")
	remove("a")
	remove("kept/1")
	send("A", "B", "Dir/Sub/1", "Kept/1")
	for _, name := range []string{"a", "b", "dir/sub/1"} {
		remove(name) // the old name must not lead to the new file
	}
	entries(t, s, "A", "B", "Dir/Sub/1", "Dir/Sub/2", "Kept/1", "Kept/2")
	want := []string{"A", "B", "Dir", "Dir/Sub", "Dir/Sub/1", "Dir/Sub/2", "Kept", "Kept/1", "Kept/2"}
	if got := visible(t, cfg.Dir); !slices.Equal(got, want) {
		t.Errorf("the folder has %q", got)
	}
}

func TestARenameThatChangesOnlyTheCaseIsPublished(t *testing.T) {
	dir := foldingMount(t)
	write(t, dir, "a", "text")
	write(t, dir, "dir/1", "text")
	s := unscanned(t, dir)
	entries(t, s, "a", "dir/1")
	for from, to := range map[string]string{"a": "A", "dir": "Dir"} {
		if err := s.files.changeCase(from, to); err != nil {
			t.Fatal(err)
		}
	}
	entries(t, s, "A", "Dir/1")
}
