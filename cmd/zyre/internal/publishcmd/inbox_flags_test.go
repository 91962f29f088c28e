package publishcmd

import (
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func TestReceiveIsBounded(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	r := receiver(t, port, in, "bob", "--max-file", "1k", "--from", "alice")
	large, small := clitest.WriteFile(t, "large", strings.Repeat("x", 1025)), clitest.WriteFile(t, "small", "x")
	// A small file is sent before the receiver can refuse it.
	alice := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", large, "--name", "alice", "--stay")...)
	alice.Want("the client has not stored it")
	alice.Interrupt()
	r.Want("at most 1024 are accepted")
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", small, "--name", "eve", "--wait", "300ms")...)
	if code != cli.ExitFailure || !strings.Contains(stderr, "nobody receives") {
		t.Errorf("another sender: exit code %d, stderr %q", code, stderr)
	}
	code, _, stderr = clitest.Execute(t, "", clitest.OnLoopback(port, "publish", small, "--name", "alice")...)
	if code != cli.ExitOK {
		t.Errorf("alice: exit code %d, stderr %q", code, stderr)
	}
	becomes(t, filepath.Join(in, "small"), "x")
	if _, err := os.Stat(filepath.Join(in, "large")); err == nil {
		t.Error("the large file is there")
	}
}

func TestPublishFailsIfNoReceiverStoresAFile(t *testing.T) {
	p, st := publishJob{wait: time.Second}, content.Stats{Sent: 2}
	s := publicationState{last: st, has: map[string]map[netip.AddrPort]bool{}}
	ends := func(kind content.Kind, name string, port uint16) error {
		s.note(&content.Event{Kind: kind, File: filemq.Entry{Path: name}, Remote: netip.AddrPortFrom(netip.IPv6Loopback(), port)})
		return p.checkDone(&s, st, s.since.Add(p.wait))
	}
	for _, name := range []string{"a", "b"} {
		if err := ends(content.Sent, name, 1); !errors.Is(err, console.ErrEnough) {
			t.Errorf("after %s was sent: %v", name, err)
		}
	}
	if err := ends(content.Failed, "b", 1); err == nil || !strings.Contains(err.Error(), "no peer could receive b:") {
		t.Errorf("after b was refused: %v", err)
	}
	if err := ends(content.Sent, "b", 2); !errors.Is(err, console.ErrEnough) {
		t.Errorf("after another receiver got b: %v", err)
	}
}

func TestATildeIsTheHomeFolder(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Chdir(t.TempDir())
	clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "receive", "~/in", "--for", "1ms")...)
	clitest.Execute(t, "", "track", "~/in", "~/copy", "--for", "1ms")
	clitest.Execute(t, "", "filemq", "client", "--connect", "tcp://127.0.0.1:"+clitest.Port(t), "--subscribe", "/", "--inbox=~/served", "--idle", "1ms")
	for _, name := range []string{"in", "copy", "served"} {
		if _, err := os.Stat(filepath.Join(home, name)); err != nil {
			t.Error(err)
		}
	}
	if err := os.WriteFile(filepath.Join(home, "a"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	var p publishJob
	if err := p.take([]string{"~/a", "~/b"}); err != nil || len(p.files) != 1 || p.files[0].name != "~/b" {
		t.Errorf("a name is not a path: %+v, %v", p.files, err)
	}
}
