package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestPublishExitsWhenAllReceiversHaveTheFile(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	text := strings.Repeat("holiday ", 500_000)
	path := clitest.WriteFile(t, "film", text)
	one, two := filepath.Join(t.TempDir(), "made"), t.TempDir()
	a, b := clitest.StartReceiver(t, port, one, "a"), clitest.StartReceiver(t, port, two, "b")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--as", "films/holiday", "--name", "alice")...)
	if code != cli.ExitOK || !strings.Contains(stdout, " SENT      films/holiday 3.8 MiB to a ") || !strings.Contains(stdout, " SENT      films/holiday 3.8 MiB to b ") ||
		!strings.HasSuffix(stdout, "films/holiday: sent 2 times, nobody had it already\n") {
		t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	for _, r := range []*clitest.Command{a, b} {
		r.Want(`"name":"alice","file":"films/holiday","path":`)
		r.Want(`"size":4000000,"sha256":"`)
	}
	clitest.WantFile(t, filepath.Join(one, "films", "holiday"), text)
	clitest.WantFile(t, filepath.Join(two, "films", "holiday"), text)

	// The second time, there is nothing to send.
	code, stdout, _ = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--as", "films/holiday", "--name", "alice", "--json")...)
	if code != cli.ExitOK || !strings.Contains(stdout, `"sent":0,"had":2,"sent_bytes":0}`) {
		t.Errorf("exit code %d, stdout %q", code, stdout)
	}
	if code := a.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d", code)
	}
}

func TestRepublishingAJustRemovedFile(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	clitest.StartReceiver(t, port, in, "bob")
	path := clitest.WriteFile(t, "plan", "north")
	for range 2 {
		code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--name", "alice")...)
		if code != cli.ExitOK || !strings.Contains(stdout, "plan: sent once, nobody had it already") {
			t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
		}
		hosttest.AwaitFile(t, filepath.Join(in, "plan"), "north")
		if err := os.Remove(filepath.Join(in, "plan")); err != nil {
			t.Fatal(err)
		}
	}
}

func TestPublishToAGroup(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	in, out := t.TempDir(), t.TempDir()
	member, other := clitest.StartReceiver(t, port, in, "member", "--group", "CREW"), clitest.StartReceiver(t, port, out, "other")
	path := clitest.WriteFile(t, "plan", "north")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--group", "CREW")...)
	if code != cli.ExitOK || !strings.Contains(stdout, "plan: sent once") {
		t.Fatalf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	member.Want(`"group":"CREW","file":"plan"`)
	clitest.WantFile(t, filepath.Join(in, "@CREW", "plan"), "north")
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--group", "NOBODY", "--wait", "300ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "waited 300ms: nobody is receiving files for NOBODY") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	if strings.Contains(other.Stdout.String(), "DELIVERED") {
		t.Error("who is not in the group received")
	}
}

func TestPublishWithStay(t *testing.T) {
	long.Only(t)
	t.Parallel()
	port := clitest.Port(t)
	path := clitest.WriteFile(t, "config", "first")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", path, "--stay", "--wait", "0s")...)
	dir := t.TempDir()
	late := clitest.StartReceiver(t, port, dir, "late", "--count", "2")
	late.Want(`{"type":"DELIVERED"`)
	if err := os.Rename(clitest.WriteFile(t, "new", "second"), path); err != nil {
		t.Fatal(err)
	}
	if code := late.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, late.Stderr)
	}
	clitest.WantFile(t, filepath.Join(dir, "config"), "second")
	if code := p.Interrupt(); code != cli.ExitOK {
		t.Errorf("interrupted: exit code %d, stderr %q", code, p.Stderr)
	}
}

// A receiver that was stopped and restarted does not get the same bytes again.
func TestReceiveResumes(t *testing.T) {
	long.Only(t)
	port := clitest.Port(t)
	text := strings.Repeat("0123456789", 20_000_000)
	path := clitest.WriteFile(t, "big", text)
	dir := t.TempDir()
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", path, "--stay")...)
	r := clitest.StartReceiver(t, port, dir, "r")
	r.Want(`"file":"big"`) // PROGRESS, or DELIVERED if the transfer ends before the first report
	r.Interrupt()
	if _, err := os.Stat(filepath.Join(dir, "big")); err == nil {
		t.Skip("it was faster than its interruption")
	}
	r = clitest.StartReceiver(t, port, dir, "r", "--count", "1")
	if code := r.Exit(); code != cli.ExitOK {
		t.Errorf("exit code %d", code)
	}
	_, delivered, ok := strings.Cut(r.Stdout.String(), `{"type":"DELIVERED"`)
	if !ok || !strings.Contains(delivered, `"offset":`) {
		t.Errorf("not continued: %s", r.Stdout)
	}
	clitest.WantFile(t, filepath.Join(dir, "big"), text)
	p.Interrupt()
}

func TestPublishRejectsBadArguments(t *testing.T) {
	t.Parallel()
	file := clitest.WriteFile(t, "file", "x")
	port := clitest.Port(t)
	for _, tt := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{filepath.Join(t.TempDir(), "none")}, cli.ExitFailure, "there is no such file"},
		{[]string{t.TempDir()}, cli.ExitFailure, "has no files to publish"},
		{[]string{file, "--as", "/root"}, cli.ExitUsage, "must not begin with a slash"},
		{[]string{file, file, "--as", "x"}, cli.ExitUsage, "--as \"x\" names one file"},
		{[]string{file, file}, cli.ExitUsage, "would both be named \"file\""},
		{[]string{file, "name"}, cli.ExitFailure, "use --as NAME"},
		{[]string{os.DevNull}, cli.ExitFailure, "is not a regular file"},
		{[]string{file, "--as", "../up"}, cli.ExitUsage, "publish as \"../up\""},
		{[]string{file, "--as", "@GROUP/a"}, cli.ExitUsage, "begins with @"},
		{[]string{file, "--as", ".hidden"}, cli.ExitUsage, "publish as"},
		{[]string{file, "--wait", "-1s"}, cli.ExitUsage, "must not be negative"},
		{[]string{file, "--wait", "100ms"}, cli.ExitFailure, "waited 100ms: nobody is receiving files on this mesh"},
		{[]string{}, cli.ExitUsage, "expects FILE..."},
	} {
		code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, append([]string{"publish"}, tt.args...)...)...)
		if code != tt.code || !strings.Contains(stderr, tt.says) || stdout != "" {
			t.Errorf("%q: exit code %d, want %d; stderr %q; stdout %q", tt.args, code, tt.code, stderr, stdout)
		}
	}
}

// TestPublishIsRefused publishes a large file to a receiver that can't accept it. The receiver
// must give the reason, and counts as a receiver nevertheless.
func TestPublishIsRefused(t *testing.T) {
	t.Parallel()
	port := clitest.Port(t)
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "big"), []byte("mine"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := clitest.StartReceiver(t, port, dir, "r")
	path := clitest.WriteFile(t, "big", strings.Repeat("0123456789", 500_000))
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--wait", "200ms")...)
	if code != cli.ExitFailure || !strings.Contains(stdout, "FAILED    big to r ") || !strings.Contains(stderr, "no peer could receive big") {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	r.Want("remove it to receive this one")
	clitest.WantFile(t, filepath.Join(dir, "big"), "mine")
}

func TestPublishNeedsNoTemporaryDirectory(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	port, in := clitest.Port(t), t.TempDir()
	path := clitest.WriteFile(t, "plan", "north")
	none := filepath.Join(t.TempDir(), "none")
	t.Setenv("TMPDIR", none)
	t.Setenv("TMP", none) // Windows
	clitest.StartReceiver(t, port, in, "bob")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", path, "--wait", "1m")...)
	if code != cli.ExitOK {
		t.Fatalf("exit code %d, stderr %q", code, stderr)
	}
	hosttest.AwaitFile(t, filepath.Join(in, "plan"), "north")
}

func TestReceiveRejectsBadArguments(t *testing.T) {
	port := clitest.Port(t)
	file := clitest.WriteFile(t, "file", "x")
	for _, tt := range []struct {
		args []string
		code int
		says string
	}{
		{[]string{file}, cli.ExitFailure, "inbox: "},
		{[]string{t.TempDir(), "--count", "-1"}, cli.ExitUsage, "must not be negative"},
		{[]string{}, cli.ExitUsage, "expects DIR"},
	} {
		code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, append([]string{"receive"}, tt.args...)...)...)
		if code != tt.code || !strings.Contains(stderr, tt.says) {
			t.Errorf("%q: exit code %d, want %d; stderr %q", tt.args, code, tt.code, stderr)
		}
	}
	dir := t.TempDir()
	clitest.Start(t, nil, clitest.OnLoopback(port, "receive", dir)...).Want(" is receiving into " + dir)
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "receive", dir)...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "inbox") {
		t.Errorf("twice the same folder: exit code %d, stderr %q", code, stderr)
	}
}

func TestReceiveInAnUnwritableDirectory(t *testing.T) {
	const dir = "/proc" // not even root can write there
	if _, err := os.Stat(dir); err != nil {
		t.Skip("needs /proc")
	}
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "receive", dir, "--for", "1s")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "inbox") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}
