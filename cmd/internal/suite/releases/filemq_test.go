//go:build long && unix

package releases

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// TestChangingFilesBetweenReleases has a server that runs a, and a client that runs b.
func TestChangingFilesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "source"), 0o700))
		endpoint := m.serveSource(a)
		hosttest.Start(m.T, m.command("sh", "-c", "while echo line >>source/growing; do sleep 0.05; done"))
		zyretest.Wait(m, func() bool { // The server reports a file only after it has been changing for a while.
			out, err := m.command(b, "filemq", "client", "--connect="+endpoint, "--subscribe=/", "--inbox=copy", "--idle=1s").CombinedOutput()
			m.Logf("%v: %s", err, out)
			return err != nil && strings.Contains(string(out), "keep changing, including /growing")
		}, "the client does not report the file")
	})
}

// The client has all files but the last. Its limit makes it list each in a part of its own, which the command would do
// only beyond 12 MiB.
func TestAReleasedServerReadsAListInParts(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		check.NoError(m.T, os.Mkdir(filepath.Join(m.dir, "source"), 0o700))
		inbox := memstore.New(memstore.Options{})
		for _, name := range []string{"a", "b", "c"} {
			m.write("source/"+name, []byte(name))
			check.NoError(m.T, inbox.Put(name, []byte(name), time.Now()))
		}
		m.write("source/last", []byte("missing"))
		client := check.Must(filemq.Connect(filemq.ClientConfig{Endpoint: m.serveSource(old), Limits: engine.ClientLimits{CacheBytes: 1}}))
		defer client.Close(m.Context())
		check.NoError(m.T, client.Subscribe("/", inbox))
		zyretest.Wait(m, func() bool {
			content, _ := inbox.Get("last")
			return content != nil && client.Stats().Delivered > 0
		}, "the missing file does not arrive")
		check.Equal(m.T, "received bytes", int(client.Stats().Bytes), len("missing"))
	})
}

// serveSource starts a FILEMQ server for the directory "source", and returns its endpoint.
func (m *mesh) serveSource(program string) string {
	m.Helper()
	endpoint := fmt.Sprint("tcp://127.0.0.1:", hosttest.FreePort(m))
	server := m.command(program, "filemq", "server", "--bind="+endpoint, "--publish=source:/", "--json")
	hosttest.Start(m.T, server).Expect(fields{"type": "READY"})
	return endpoint
}
