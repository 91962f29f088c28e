package logcmd

import (
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestCollectServesThePage(t *testing.T) {
	port := clitest.Port(t)
	db := filepath.Join(t.TempDir(), "log.db")
	c := clitest.Start(t, strings.NewReader(""), clitest.OnLoopback(port, "log", "collect", "--name", "col", "--db", db, "--http", "127.0.0.1:0")...)
	c.Want("the live page is at http://127.0.0.1:")
	url := regexp.MustCompile(`http://127\.0\.0\.1:\d+/`).FindString(c.Stdout.String())
	get := func(path string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		res, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = res.Body.Close() }()
		body, err := io.ReadAll(res.Body)
		if err != nil || res.StatusCode != http.StatusOK {
			t.Fatalf("%s: %s, %v", path, res.Status, err)
		}
		return string(body)
	}
	defer http.DefaultClient.CloseIdleConnections()
	if s := get(""); !strings.Contains(s, "page.js") {
		t.Errorf("the page is %s", s)
	}
	bob := clitest.StartChat(t, port, "bob")
	bob.Want("col is here")
	check.Eventually(t, "bob in the mesh", func() bool { return strings.Contains(get("api/v1/mesh"), `"bob"`) })
	check.Eventually(t, "what bob reports", func() bool { return strings.Contains(get("api/v1/entries?text=bob&event=join"), `"CHAT"`) })
	if s := get("metrics"); !strings.Contains(s, "zyre_mesh_store_up 1") {
		t.Errorf("the metrics are %s", s)
	}
	if code := c.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d: %s", code, c.Stderr)
	}
}

func TestPageFlags(t *testing.T) {
	dir := t.TempDir()
	write := func(name, content string) string {
		file := filepath.Join(dir, name)
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	good, short := write("good", "0123456789abcdef0123456789abcdef\n"), write("short", "sesame\n")
	for _, c := range []struct {
		flags      pageFlags
		addr, want string
	}{
		{pageFlags{}, "", ""},
		{pageFlags{addr: ":8080"}, "127.0.0.1:8080", ""},
		{pageFlags{addr: "[::1]:0"}, "[::1]:0", ""},
		{pageFlags{addr: "localhost:80"}, "localhost:80", ""},
		{pageFlags{addr: "0.0.0.0:80", tokenFile: good}, "0.0.0.0:80", ""},
		{pageFlags{addr: "0.0.0.0:80"}, "", "--http-token-file FILE"},
		{pageFlags{addr: "host.example:80"}, "", "--http-token-file FILE"},
		{pageFlags{addr: "8080"}, "", "expected host:port"},
		{pageFlags{addr: ":http"}, "", "expected host:port"},
		{pageFlags{addr: ":80", tokenFile: short}, "", "must be at least 16"},
		{pageFlags{addr: ":80", tokenFile: filepath.Join(dir, "none")}, "", syscall.ENOENT.Error()},
		{pageFlags{tokenFile: good}, "", "requires --http"},
	} {
		addr, _, err := c.flags.check()
		if addr != c.addr || (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %q, %v; want %q, %q", c.flags, addr, err, c.addr, c.want)
		}
	}
}

// A page that listens on all addresses prints a URL that can be opened.
func TestURLOfAllAddresses(t *testing.T) {
	for _, ip := range []net.IP{net.IPv4zero, net.IPv6unspecified} {
		at, err := url.Parse(pageURL(&net.TCPAddr{IP: ip, Port: 8085}))
		if err != nil {
			t.Fatal(err)
		}
		if got := net.ParseIP(at.Hostname()); got == nil || got.IsUnspecified() || at.Port() != "8085" {
			t.Errorf("%v is announced as %s", ip, at)
		}
	}
}
