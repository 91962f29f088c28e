package bridgecmd

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// hubOf waits until a command has started its NATS server, and returns the URL.
func hubOf(t *testing.T, r *clitest.Command) string {
	t.Helper()
	if !r.Stderr.Await("is listening at ") || !r.Stderr.Await("\n") {
		t.Fatalf("no server: %s", r.Stderr)
	}
	return regexp.MustCompile(`(nats|tls)://\S+`).FindString(r.Stderr.String())
}

func TestBridgeJoinsTwoMeshes(t *testing.T) {
	long.Only(t)
	t.Parallel()
	berlin, hamburg := clitest.Port(t), clitest.Port(t)
	hub := clitest.Start(t, nil, clitest.OnLoopback(berlin, "bridge", "--site", "berlin", "--group", "CHAT", "--hub", "127.0.0.1:0")...)
	other := clitest.Start(t, nil, clitest.OnLoopback(hamburg, "bridge", "--site", "hamburg", "--group", "CHAT", "--nats", hubOf(t, hub))...)
	listen, _ := clitest.StartListen(t, hamburg, "bob", "--group", "CHAT")
	hub.Want("is active for site berlin")
	other.Want("is active for site hamburg")
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(berlin, "shout", "CHAT", "hello")...); code != 0 {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	listen.Want(`"hello"`)
	if code := other.Interrupt(); code != 0 {
		t.Errorf("exit code %d: %s", code, other.Stderr)
	}
}

func TestSiteClustersAreIsolated(t *testing.T) {
	long.Only(t)
	t.Parallel()
	url := hubOf(t, clitest.Start(t, nil, "bridge", "--hub", "127.0.0.1:0"))
	nc, err := nats.Connect(url)
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	shouts, err := nc.SubscribeSync("zyre.*.shout.>")
	if err != nil {
		t.Fatal(err)
	}
	port := clitest.Port(t)
	args := clitest.OnLoopback(port, "bridge", "--site", "berlin", "--site-cluster", "staging", "--group", "CHAT", "--nats", url)
	clitest.Start(t, nil, args...).Want("is active for site berlin")
	clitest.Execute(t, "", clitest.OnLoopback(port, "shout", "CHAT", "hello")...)
	if m, err := shouts.NextMsgWithContext(clitest.Context(t)); err != nil || m.Subject != "zyre.staging.shout.berlin.CHAT" {
		t.Errorf("got %+v, %v", m, err)
	}
}

// TestUsersAreRestrictedToTheirSite runs a hub with the configuration file in docs/guide/sites.md.
func TestUsersAreRestrictedToTheirSite(t *testing.T) {
	long.Only(t)
	page, err := os.ReadFile("../../../docs/guide/sites.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(page), "```\nlisten: ")
	conf, _, _ := strings.Cut(rest, "```")
	t.Setenv("BERLIN", "one")
	t.Setenv("HAMBURG", "two")
	file := clitest.WriteFile(t, "hub.conf", strings.Replace("listen: "+conf, "0.0.0.0:4222", "127.0.0.1:-1", 1))
	url := hubOf(t, clitest.Start(t, nil, "bridge", "--hub", file))
	port := clitest.Port(t)
	t.Setenv("NATS_URL", strings.Replace(url, "//", "//berlin:one@", 1))
	b := clitest.Start(t, nil, clitest.OnLoopback(port, "bridge", "--site", "berlin", "--group", "CHAT", "--export", "print")...)
	b.Want("is active for site berlin")
	if log := b.Stderr.String(); strings.Contains(log, "ermission") {
		t.Errorf("the bridge lacks permissions: %s", log)
	}

	refused := make(chan error, 8)
	nc, err := nats.Connect(url, nats.UserInfo("hamburg", "two"), nats.ErrorHandler(func(_ *nats.Conn, _ *nats.Subscription, err error) { refused <- err }))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if err := nc.Publish("zyre.-.shout.berlin.CHAT", []byte("forged")); err != nil {
		t.Fatal(err)
	}
	if err := <-refused; !strings.Contains(err.Error(), "ermissions") {
		t.Errorf("got %v, want the shout of another site refused", err)
	}

	t.Setenv("NATS_URL", strings.Replace(url, "//", "//berlin:wrong@", 1))
	code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "bridge", "--site", "berlin", "--group", "CHAT")...)
	if code != 1 || !strings.Contains(stderr, "uthorization") || strings.Contains(stderr, "wrong@") {
		t.Errorf("a wrong password: exit code %d, %q", code, stderr)
	}
}

func TestBridgeRejectsBadArguments(t *testing.T) {
	t.Setenv("NATS_URL", "")
	for _, args := range []string{
		"--group CHAT --nats nats://127.0.0.1:1", "--site a --group CHAT", "--site a --nats nats://127.0.0.1:1", "--hub nowhere",
		"--site a --export map/lobby --nats nats://127.0.0.1:1",
	} {
		if code, _, stderr := clitest.Execute(t, "", append([]string{"bridge"}, strings.Fields(args)...)...); code != 2 {
			t.Errorf("%s: exit code %d, want 2: %s", args, code, stderr)
		}
	}
}
