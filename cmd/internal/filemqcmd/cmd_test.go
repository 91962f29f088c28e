package filemqcmd

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestFilemqDelivers(t *testing.T) {
	t.Parallel()
	source, inbox := t.TempDir(), filepath.Join(t.TempDir(), "made")
	hosttest.WriteFiles(t, source, "a", "dir/b")
	server, at := clitest.ServeFileMQ(t, source)
	client := clitest.Start(t, nil, "filemq", "client", "--json", "--connect", at, "--subscribe", "/photos", "--inbox", inbox)
	client.Want(`"path":"/photos/dir/b","name":"dir/b","size":5,"sha256":"`)
	hosttest.WriteFiles(t, source, "c")
	client.Want(`"path":"/photos/c","name":"c","size":1,`)
	server.Want(`"path":"/photos/c","size":1,`)
	if err := os.Remove(filepath.Join(source, "a")); err != nil {
		t.Fatal(err)
	}
	client.Want(`{"type":"DELETED","remote":"` + strings.TrimPrefix(at, "tcp://") + `","path":"/photos/a","name":"a"}`)
	server.Want(`"path":"/photos/a","deleted":true}`)
	if code := client.Interrupt(); code != cli.ExitOK {
		t.Errorf("client: exit code %d, %s", code, client.Stderr)
	}
	server.Want(`"type":"DISCONNECTED"`)
	if code := server.Interrupt(); code != cli.ExitOK {
		t.Errorf("server: exit code %d, %s", code, server.Stderr)
	}
	got, err := os.ReadFile(filepath.Join(inbox, "dir", "b"))
	if _, gone := os.Stat(filepath.Join(inbox, "a")); err != nil || string(got) != "dir/b" || gone == nil {
		t.Errorf("dir/b is %q, %v; a: %v", got, err, gone)
	}
}

// With --idle, a client of several directories ends when no more files arrive. It does not fetch files that it
// has already.
func TestFilemqFetchesAndExits(t *testing.T) {
	t.Parallel()
	source, inbox := t.TempDir(), t.TempDir()
	hosttest.WriteFiles(t, source, "x/a", "y/b", "z/c")
	_, at := clitest.ServeFileMQ(t, source, "--read-only")
	fetch := []string{"filemq", "client", "--connect", at, "--subscribe", "/photos/x", "--inbox", filepath.Join(inbox, "x"),
		"--subscribe", "/photos/y", "--inbox", filepath.Join(inbox, "y"), "--idle", "300ms"}
	code, stdout, stderr := clitest.Execute(t, "", fetch...)
	if code != cli.ExitOK || !strings.Contains(stdout, "DELIVERED    /photos/x/a 3 bytes\n") || !strings.Contains(stdout, "/photos/y/b 3 bytes\n") ||
		strings.Contains(stdout, "/z/") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	code, stdout, _ = clitest.Execute(t, "", fetch...)
	if code != cli.ExitOK || strings.Contains(stdout, "DELIVERED") || strings.Count(stdout, "SUBSCRIBED") != 2 {
		t.Errorf("again: exit code %d\n%s", code, stdout)
	}
	if _, err := os.Stat(filepath.Join(source, ".filemq")); err == nil {
		t.Error("something was written to a folder that is --read-only")
	}
}

func TestFilemqEncrypts(t *testing.T) {
	long.Only(t)
	t.Chdir(t.TempDir())
	for _, name := range []string{"server", "alice", "mallory"} {
		if code, _, stderr := clitest.Execute(t, "", "keygen", name); code != cli.ExitOK {
			t.Fatal(stderr)
		}
	}
	if code, _, stderr := clitest.Execute(t, "", "keyring", "allow", "friends", "alice"); code != cli.ExitOK {
		t.Fatal(stderr)
	}
	hosttest.WriteFiles(t, "pub", "a")
	_, at := clitest.ServeFileMQ(t, "pub", "--cert", "server", "--allow", "friends")
	certificate, err := (&filemqKeys{cert: "server"}).certificate()
	if err != nil {
		t.Fatal(err)
	}
	fetch := func(more ...string) (int, string, string) {
		return clitest.Execute(t, "", append([]string{"filemq", "client", "--subscribe", "/", "--inbox", "in", "--idle", "300ms", "--for", "2s", "--connect"}, more...)...)
	}
	for _, who := range [][]string{{at}, {at + "|" + certificate.PublicKey().String()}, {at + "|" + certificate.PublicKey().String(), "--cert", "mallory"}} {
		if code, stdout, stderr := fetch(who...); code != cli.ExitFailure || !strings.Contains(stderr, "could not subscribe at ") {
			t.Errorf("%q: exit code %d\n%s%s", who, code, stdout, stderr)
		}
	}
	t.Setenv("ZYRE_CERT", "alice")
	if code, stdout, stderr := fetch(at + "|" + certificate.PublicKey().String()); code != cli.ExitOK || !strings.Contains(stdout, "DELIVERED    /photos/a") {
		t.Errorf("exit code %d\n%s%s", code, stdout, stderr)
	}
	_, plain := clitest.ServeFileMQ(t, t.TempDir(), "--cert=")
	if code, stdout, stderr := fetch(plain); code != cli.ExitOK {
		t.Errorf("without encryption: exit code %d\n%s%s", code, stdout, stderr)
	}
}

func TestFilemqServerClosesARevokedClient(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	t.Chdir(t.TempDir())
	for _, args := range [][]string{{"keygen", "server"}, {"keygen", "alice"}, {"keygen", "bob"}, {"keyring", "allow", "friends", "alice"}, {"keyring", "allow", "friends", "bob"}} {
		if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitOK {
			t.Fatal(stderr)
		}
	}
	hosttest.WriteFiles(t, "pub", "a")
	server, at := clitest.ServeFileMQ(t, "pub", "--cert", "server", "--allow", "friends")
	certificate, err := (&filemqKeys{cert: "server"}).certificate()
	if err != nil {
		t.Fatal(err)
	}
	clients := map[string]*clitest.Command{}
	for _, name := range []string{"alice", "bob"} {
		clients[name] = clitest.Start(t, nil, "filemq", "client", "--json", "--subscribe", "/", "--inbox", name+"-in", "--cert", name,
			"--connect", at+"|"+certificate.PublicKey().String())
		clients[name].Want(`"type":"DELIVERED"`)
	}
	if code, _, stderr := clitest.Execute(t, "", "keyring", "revoke", "friends", "alice"); code != cli.ExitOK {
		t.Fatal(stderr)
	}
	clients["alice"].Want(`"type":"DISCONNECTED"`)
	server.Want(`"type":"DISCONNECTED"`)
	hosttest.WriteFiles(t, "pub", "b")
	clients["bob"].Want(`"path":"/photos/b"`)
	if out := clients["alice"].Stdout.String(); strings.Contains(out, `/photos/b"`) {
		t.Errorf("alice, whose key was revoked, has got a new file:\n%s", out)
	}
}

func TestIdleClientTimesOutOnAnUnreachableServer(t *testing.T) {
	t.Parallel()
	r := clitest.Start(t, nil, "filemq", "client", "--connect", "tcp://127.0.0.1:1", "--subscribe", "/", "--inbox", t.TempDir(), "--idle", "300ms")
	if code := r.Exit(); code != cli.ExitFailure || !strings.Contains(r.Stderr.String(), "could not subscribe at tcp://127.0.0.1:1: ") {
		t.Errorf("exit code %d, stderr %q", code, r.Stderr)
	}
}

func TestIdleClientFailsWithoutAnAnswer(t *testing.T) {
	long.Only(t)
	t.Parallel()
	server, at := clitest.ServeFileMQ(t, t.TempDir())
	client := clitest.Start(t, nil, "filemq", "client", "--connect", at, "--subscribe", "/", "--inbox", t.TempDir(), "--idle", "1h", "--for", "5s")
	client.Want("SUBSCRIBED")
	server.Interrupt()
	if code := client.Exit(); code != cli.ExitFailure {
		t.Errorf("exit code %d", code)
	}
	if want := "files may be missing: " + at; !strings.Contains(client.Stderr.String(), want) {
		t.Errorf("stderr %q, want %q", client.Stderr, want)
	}
}

func TestAClientWithATimeLimitFailsDuringAnOutage(t *testing.T) {
	long.Only(t)
	t.Parallel()
	server, at := clitest.ServeFileMQ(t, t.TempDir())
	args := []string{"filemq", "client", "--connect", at, "--subscribe", "/", "--for", "2s", "--inbox"}
	if code, _, stderr := clitest.Execute(t, "", append(args, t.TempDir())...); code != cli.ExitOK {
		t.Errorf("with a server: exit code %d, stderr %q", code, stderr)
	}
	client := clitest.Start(t, nil, append(args, t.TempDir())...)
	client.Want("SUBSCRIBED")
	server.Interrupt()
	if code := client.Exit(); code != cli.ExitFailure || !strings.Contains(client.Stderr.String(), "files may be missing: "+at) {
		t.Errorf("without a server: exit code %d, stderr %q", code, client.Stderr)
	}
}

func TestWrongUsageOfFilemq(t *testing.T) {
	dir := t.TempDir()
	for _, tt := range []struct{ line, says string }{
		{"filemq", "requires a subcommand: server or client"},
		{"filemq sever", `did you mean "server"?`},
		{"filemq server", "--publish DIR:ALIAS is required"},
		{"filemq server --bind 127.0.0.1:1 --publish " + dir, "--bind"},
		{"filemq server --publish " + dir + ":/a//b", "--publish"},
		{"filemq server --publish :/a", "expected DIR or DIR:/ALIAS"},
		{"filemq server --publish " + dir + " --for -1s", "--for"},
		{"filemq server --publish " + dir + " --allow any", "--allow needs --cert"},
		{"filemq server --publish " + dir + " --log-level loud", "--log-level"},
		{"filemq client --connect localhost:1 --subscribe / --inbox x", "--connect"},
		{"filemq client --connect tcp://localhost:1", "--subscribe PATH and --inbox DIR are required"},
		{"filemq client --connect tcp://localhost:1 --subscribe /", "each path needs its own --inbox"},
		{"filemq client --connect tcp://localhost:1 --subscribe photos --inbox " + dir, "does not begin with a slash"},
		{"filemq client --connect tcp://localhost:1 --subscribe / --inbox " + dir + " --subscribe /a --inbox " + dir, "overlap"},
		{"filemq client --connect tcp://localhost:1 --subscribe / --inbox " + dir + " --idle -1s", "--idle"},
	} {
		code, _, stderr := clitest.Execute(t, "", strings.Fields(tt.line)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, tt.says) {
			t.Errorf("%s: exit code %d, %q, want %q", tt.line, code, stderr, tt.says)
		}
	}
	code, _, stderr := clitest.Execute(t, "", "filemq", "server", "--publish", filepath.Join(dir, "none")+":/a")
	if code != cli.ExitFailure || !strings.Contains(stderr, "none") {
		t.Errorf("a folder that is not there: exit code %d, %q", code, stderr)
	}
}

func TestProgressOfFiles(t *testing.T) {
	var out bytes.Buffer
	now := time.Unix(1_700_000_000, 0)
	p := newFilePrinter(&out, false, false)
	p.Now, p.Bar = func() time.Time { return now }, &out
	ev := filemq.Event{Kind: filemq.Progress, Path: "/photos/\x1bfile", Entry: filemq.Entry{Size: 4 << 20}}
	for range 4 {
		ev.Offset += 1 << 20
		if err := p.file(&ev); err != nil {
			t.Fatal(err)
		}
		now = now.Add(time.Second / 2)
	}
	ev.Kind = filemq.Delivered
	_ = p.file(&ev)
	lines := strings.Split(out.String(), "\r")
	if want := "/photos/\\x1bfile [##########..........] 50% of 4.0 MiB 2.0 MiB/s\x1b[K"; len(lines) != 6 || lines[2] != want {
		t.Errorf("%d lines, the third %q, want %q", len(lines), lines[2], want)
	}
	if last := lines[5]; !strings.HasPrefix(last, "\x1b[K") || !strings.HasSuffix(last, "\n") {
		t.Errorf("the last is %q", last)
	}
}

func TestSplitPublish(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.Mkdir("a:b", 0o755); err != nil {
		t.Skip("this system doesn't allow such names")
	}
	for in, want := range map[string][2]string{
		"pub": {"pub", "/"}, "pub:/photos": {"pub", "/photos"}, "pub:photos": {"pub", "/photos"}, "a:b": {"a:b", "/"}, "a:b:/c": {"a:b", "/c"},
	} {
		if dir, alias, err := splitPublish(in); err != nil || dir != want[0] || alias != want[1] {
			t.Errorf("%q: %q, %q, %v; want %q", in, dir, alias, err, want)
		}
	}
}

func TestAnEmptyServerKeyDoesNotTurnEncryptionOff(t *testing.T) {
	_, at := clitest.ServeFileMQ(t, t.TempDir())
	code, _, stderr := clitest.Execute(t, "", "filemq", "client", "--connect", at+"|", "--subscribe", "/", "--inbox", t.TempDir(), "--idle", "1ms")
	if code != cli.ExitUsage || !strings.Contains(stderr, "the key after | is empty") {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}
