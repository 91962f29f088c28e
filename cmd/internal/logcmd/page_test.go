package logcmd

import (
	"fmt"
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
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestCollectServesThePage(t *testing.T) {
	port := clitest.Port(t)
	db := filepath.Join(t.TempDir(), "log.db")
	c := clitest.Start(t, strings.NewReader(""), clitest.OnLoopback(port, "log", "collect", "--name", "col", "--db", db, "--http", "127.0.0.1:0")...)
	c.Want("the live page is at http://127.0.0.1:")
	url := regexp.MustCompile(`http://127\.0\.0\.1:\d+/`).FindString(c.Stdout.String())
	c.Want("with the token in ")
	token := strings.TrimSpace(string(check.Must(os.ReadFile(db + formats.TokenSuffix))))
	get := func(path string) string {
		t.Helper()
		req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url+path, nil)
		if err != nil {
			t.Fatal(err)
		}
		req.Header.Set("Authorization", "Bearer "+token)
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
		isInsecure bool
		addr, want string
	}{
		{pageFlags{}, false, "", ""},
		{pageFlags{addr: ":8080"}, false, "127.0.0.1:8080", ""},
		{pageFlags{addr: "[::1]:0"}, true, "[::1]:0", ""},
		{pageFlags{addr: "localhost:80"}, true, "localhost:80", ""},
		{pageFlags{addr: "0.0.0.0:80", tokenFile: good}, true, "0.0.0.0:80", ""},
		{pageFlags{addr: "0.0.0.0:80"}, false, "0.0.0.0:80", ""},
		{pageFlags{addr: "0.0.0.0:80"}, true, "", "--http-token-file FILE"},
		{pageFlags{addr: "host.example:80"}, true, "", "--http-token-file FILE"},
		{pageFlags{addr: "8080"}, false, "", "expected host:port"},
		{pageFlags{addr: ":http"}, false, "", "expected host:port"},
		{pageFlags{addr: ":80", tokenFile: short}, false, "", "must be at least 16"},
		{pageFlags{addr: ":80", tokenFile: filepath.Join(dir, "none")}, false, "", syscall.ENOENT.Error()},
		{pageFlags{tokenFile: good}, false, "", "requires --http"},
	} {
		access, err := c.flags.check(c.isInsecure)
		if access.addr != c.addr || (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %q, %v; want %q, %q", c.flags, access.addr, err, c.addr, c.want)
		}
	}
}

func TestOtherHostsNeedTheTokenForMetricsToo(t *testing.T) {
	access := check.Must((&pageFlags{addr: "0.0.0.0:80"}).check(false))
	check.Equal(t, "access", access, pageAccess{addr: "0.0.0.0:80", needsOwnToken: true})
}

func TestWhoCanOpenThePage(t *testing.T) {
	t.Setenv("ZYRE_INSECURE", "true")
	given := clitest.WriteFile(t, "token", "0123456789abcdef\n")
	for _, c := range []struct {
		flags         []string
		page, metrics int
	}{
		{nil, 401, 200},
		{[]string{"--insecure"}, 200, 200},
		{[]string{"--http-token-file", given}, 401, 401},
		{[]string{"--http-token-file", given, "--insecure"}, 401, 401},
	} {
		args := append([]string{"log", "collect", "--db", filepath.Join(t.TempDir(), "log.db"), "--http", ":0"}, c.flags...)
		collector := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), args...)...)
		collector.Want("the live page is at")
		address := regexp.MustCompile(`http://\S+`).FindString(collector.Stdout.String())
		for path, want := range map[string]int{"": c.page, "api/v1/entries": c.page, "metrics": c.metrics} {
			req := check.Must(http.NewRequestWithContext(t.Context(), http.MethodGet, address+path, nil))
			req.Close = true
			res := check.Must(http.DefaultClient.Do(req))
			check.NoError(t, res.Body.Close())
			check.Equal(t, fmt.Sprint(c.flags, " /", path), res.StatusCode, want)
		}
		check.Equal(t, "exit code", collector.Interrupt(), cli.ExitOK)
	}
}

func TestOnlyATerminalGetsTheToken(t *testing.T) {
	token := pageToken{text: "open sesame", file: "log.db-page.token"}
	for _, asJSON := range []bool{false, true} {
		for _, isTerminal := range []bool{false, true} {
			var printed strings.Builder
			out := console.NewPrinter(&printed, asJSON)
			printPage(out, console.Palette{}, "http://host/", token, isTerminal)
			check.NoError(t, out.Flush())
			want := map[bool]string{true: "http://host/?token=open+sesame", false: token.file}[isTerminal]
			if got := printed.String(); !strings.Contains(got, want) || strings.Contains(got, "sesame") != isTerminal {
				t.Errorf("terminal %v: %s", isTerminal, got)
			}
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
