package filestore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// filesIn returns all files of a directory except those of the store, by name.
func filesIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	err := filepath.WalkDir(dir, func(p string, d fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil // the file may have disappeared
		case err != nil:
			return err
		case d.Name() == ownDir:
			return filepath.SkipDir
		case d.IsDir():
			return nil
		}
		b, err := os.ReadFile(p)
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		rel, _ := filepath.Rel(dir, p)
		all[filepath.ToSlash(rel)] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// awaitSameFiles waits until two directories have the same files.
func awaitSameFiles(t *testing.T, got, want string) {
	t.Helper()
	deadline := time.After(2 * soon)
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	for {
		g, w := filesIn(t, got), filesIn(t, want)
		same := len(g) == len(w)
		for name, data := range w {
			have, ok := g[name]
			same = same && ok && have == data
		}
		if same {
			return
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("%d files, want %d; %s", len(g), len(w), difference(g, w))
		}
	}
}

func difference(got, want map[string]string) string {
	for name, data := range want {
		if have, ok := got[name]; !ok || have != data {
			return fmt.Sprintf("%s has %d bytes (there: %v), want %d", name, len(have), ok, len(data))
		}
	}
	for name := range got {
		if _, ok := want[name]; !ok {
			return name + " should not be there"
		}
	}
	return "no difference"
}

// mutateRandomly changes a directory at random: new files, edits, shorter and empty files, deletions,
// renamed directories.
func mutateRandomly(t *testing.T, rng *rand.Rand, dir string) {
	t.Helper()
	name := fmt.Sprintf("d%d/e%d/f%d", rng.IntN(3), rng.IntN(3), rng.IntN(4))
	file := filepath.Join(dir, filepath.FromSlash(name))
	switch rng.IntN(8) {
	case 0:
		_ = os.Remove(file) // if it exists
	case 1:
		_ = os.RemoveAll(filepath.Dir(file))
	case 2:
		_ = os.Rename(filepath.Dir(file), filepath.Join(dir, fmt.Sprintf("d%d", rng.IntN(3)), fmt.Sprintf("moved%d", rng.IntN(2))))
	case 3:
		write(t, dir, name, "")
	case 4:
		write(t, dir, name, string(bytes.Repeat([]byte{byte(rng.Uint32())}, 1000)))
	default:
		write(t, dir, name, string(bytes.Repeat([]byte{byte(rng.Uint32())}, rng.IntN(200_000))))
	}
}

// A directory mirrors another over FILEMQ, through random changes and restarts of either end.
func TestOneDirectoryMirrorsAnother(t *testing.T) {
	t.Parallel()
	seed := rand.Uint64()
	t.Logf("the seed is %d", seed)
	rng := rand.New(rand.NewPCG(seed, 4))
	src, dst := quick(t.TempDir()), quick(t.TempDir())
	addr := "127.0.0.1:0"
	rounds := long.Pick(2, 6)
	for round := range rounds {
		for range 20 {
			mutateRandomly(t, rng, src.Dir)
		}
		out, in := open(t, src), open(t, dst)
		server, err := filemq.Serve(t.Context(), filemq.ServerConfig{Listen: addr, Mounts: []filemq.Mount{{Path: "/", Source: out}}})
		if err != nil {
			t.Fatal(err)
		}
		client, err := filemq.Connect(filemq.ClientConfig{Endpoint: "tcp://" + server.Addr().String()})
		if err != nil {
			t.Fatal(err)
		}
		if err := client.Subscribe("/", in); err != nil {
			t.Fatal(err)
		}
		if round%2 == 0 {
			awaitSameFiles(t, dst.Dir, src.Dir)
		}
		for range 20 {
			mutateRandomly(t, rng, src.Dir)
		}
		awaitSameFiles(t, dst.Dir, src.Dir)
		noParts(t, dst.Dir)
		for _, end := range []func() error{
			func() error { return client.Close(context.Background()) }, func() error { return server.Close(context.Background()) },
			in.Close, out.Close,
		} {
			if err := end(); err != nil {
				t.Error(err)
			}
		}
	}
}

// noParts waits until no incomplete file is left: the files get their names a moment
// earlier.
func noParts(t *testing.T, dir string) {
	t.Helper()
	deadline, tick := time.After(soon), time.NewTicker(20*time.Millisecond)
	defer tick.Stop()
	for left := own(t, dir); len(left) > 0; left = own(t, dir) {
		select {
		case <-tick.C:
		case <-deadline:
			t.Errorf("left of parts: %q", left)
			return
		}
	}
}
