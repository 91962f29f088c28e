//go:build long

package publish

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestPublishFollowsChangesOfKind(t *testing.T) {
	t.Parallel()
	for _, flag := range []string{"--expect", "--to"} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			port, in, src := clitest.Port(t), t.TempDir(), filepath.Join(t.TempDir(), "site")
			clitest.StartReceiver(t, port, in, "dev", "--preserve")
			in = filepath.Join(in, "site")
			args := []string{src, "--name", "gw", flag, "dev"}
			for _, name := range []string{"to empty", "to parent", "to file/sub/a"} {
				hosttest.WriteFile(t, filepath.Join(src, name), "old")
			}
			hosttest.ReplaceEntry(t, filepath.Join(src, "to file", "empty"), "/")
			clitest.WantPublish(t, port, args, cli.ExitOK)
			hosttest.ReplaceEntry(t, filepath.Join(src, "to empty"), "/")
			hosttest.ReplaceEntry(t, filepath.Join(src, "to parent"), "/")
			hosttest.ReplaceEntry(t, filepath.Join(src, "to parent", "a"), "new")
			hosttest.ReplaceEntry(t, filepath.Join(src, "to file"), "new")
			clitest.WantPublish(t, port, args, cli.ExitOK)
			hosttest.WantDir(t, filepath.Join(in, "to empty"))
			clitest.WantFile(t, filepath.Join(in, "to parent", "a"), "new")
			clitest.WantFile(t, filepath.Join(in, "to file"), "new")

			hosttest.ReplaceEntry(t, filepath.Join(src, "blocked"), "/")
			hosttest.ReplaceEntry(t, filepath.Join(in, "blocked"), "mine")
			clitest.WantPublish(t, port, args, cli.ExitFailure, `the empty directory "site/blocked" was not created`)
			clitest.WantFile(t, filepath.Join(in, "blocked"), "mine")
		})
	}
}

func TestPublishToSendsMoreEmptyDirectoriesThanFitInAnOffer(t *testing.T) {
	t.Parallel()
	port, in, src := clitest.Port(t), t.TempDir(), filepath.Join(t.TempDir(), "site")
	clitest.StartReceiver(t, port, in, "dev", "--preserve")
	hosttest.WriteFile(t, filepath.Join(src, "file"), "x")
	const count = 300
	for i := range count {
		hosttest.Mkdir(t, filepath.Join(src, fmt.Sprintf("%0250d", i)), 0o700)
	}
	clitest.WantPublish(t, port, []string{src, "--to", "dev"}, cli.ExitOK)
	check.Equal(t, "entries", len(check.Must(os.ReadDir(filepath.Join(in, "site")))), count+1)
}

func TestSeveralFilesMakeWayForTheirDirectoryConcurrently(t *testing.T) {
	t.Parallel()
	port, in, src := clitest.Port(t), t.TempDir(), filepath.Join(t.TempDir(), "site")
	clitest.StartReceiver(t, port, in, "dev")
	args := []string{src, "--name", "gw", "--to", "dev"}
	const count = 20
	for i := range count {
		// While one file hashes this obstacle, the next one finds it too.
		hosttest.WriteFile(t, filepath.Join(src, fmt.Sprint(i)), strings.Repeat("x", 100<<10))
	}
	clitest.WantPublish(t, port, args, cli.ExitOK)
	for i := range count {
		hosttest.ReplaceEntry(t, filepath.Join(src, fmt.Sprint(i)), "/")
		for _, name := range []string{"a", "b", "c", "d"} {
			hosttest.WriteFile(t, filepath.Join(src, fmt.Sprint(i), name), "new")
		}
	}
	clitest.WantPublish(t, port, args, cli.ExitOK)
}
