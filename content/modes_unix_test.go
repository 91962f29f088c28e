//go:build unix

package content

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAnOutdatedFileIsNotAnnouncedAsPartOfAnOpenDirectory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for _, name := range []string{"d/kept", "d/removed", "d/replaced", "d/restricted"} {
		hosttest.WriteFiles(t, dir, name)
		hosttest.Chmod(t, dir+"/"+name, 0o644)
	}
	cfg := filestore.Config{Dir: dir, Quiet: -time.Nanosecond, NoWatch: true, Scan: time.Hour} // It notices no change.
	cfg.AnnouncesModes = true
	store := check.Must(filestore.Open(cfg))
	defer store.Close()
	check.NoError(t, store.Settle(t.Context()))
	var c Content
	source := &servedSource{store: store, dirs: &c.dirs, parents: map[string]string{}}
	announce := func(mode os.FileMode) string {
		hosttest.Chmod(t, dir+"/d", mode)
		c.publishDirs([]string{""}, []hooks.Dir{{Name: "d", Info: check.Must(os.Stat(dir + "/d"))}})
		var all []string
		for _, e := range check.Must(source.Snapshot(t.Context())).Entries {
			mode, _, _ := strings.Cut(e.Modes[strings.IndexByte(e.Modes, '/')+1:], ":") // without its group
			all = append(all, e.Path+"="+mode)
		}
		slices.Sort(all)
		return strings.Join(all, " ")
	}
	check.Equal(t, "in the private directory", announce(0o700), "d/kept=644 d/removed=644 d/replaced=644 d/restricted=644")
	check.NoError(t, os.Remove(dir+"/d/removed"))
	hosttest.WriteFile(t, dir+"/d/replaced", "public")
	hosttest.Chmod(t, dir+"/d/restricted", 0o640)
	for range 2 {
		check.Equal(t, "in the open directory", announce(0o755), "d/kept=644 d/removed=600 d/replaced=600 d/restricted=640")
	}
}
