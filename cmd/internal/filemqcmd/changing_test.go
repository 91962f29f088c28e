package filemqcmd

import (
	"context"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestFilemqClientFailsWithoutAFileThatKeepsChanging(t *testing.T) {
	t.Parallel()
	cfg := filemq.ServerConfig{Listen: "127.0.0.1:0", Mounts: []filemq.Mount{{Path: "/", Source: memstore.New(memstore.Options{})}}}
	status := func() hooks.StoreStatus { return hooks.StoreStatus{Changing: []string{"run/job.log"}} }
	hooks.Of(&cfg).Statuses = append(hooks.Of(&cfg).Statuses, status)
	server := check.Must(filemq.Serve(t.Context(), cfg))
	defer server.Close(context.Background())
	for path, want := range map[string]int{"/run": 1, "/other": 0} {
		code, _, stderr := clitest.Execute(t, "", "filemq", "client", "--connect", "tcp://"+server.Addr().String(),
			"--subscribe", path, "--inbox", t.TempDir(), "--idle", "50ms", "--log-level", "off")
		check.Equal(t, "the exit code for "+path, code, want)
		check.Equal(t, "mentions in "+stderr, strings.Count(stderr, "/run/job.log"), want)
	}
}
