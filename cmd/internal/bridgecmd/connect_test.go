package bridgecmd

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// connected is what a bridge prints once it has connected to its server.
const connected = "is on standby for site a"

// bridgeArgs returns the command line of a bridge in a mesh of its own.
func bridgeArgs(t *testing.T, args ...string) []string {
	t.Helper()
	return clitest.OnLoopback(clitest.Port(t), append([]string{"bridge", "--site", "a", "--group", "G", "--log-level", "debug"}, args...)...)
}

// wantConnection runs a bridge until it has connected, and returns its standard error.
func wantConnection(t *testing.T, args ...string) string {
	t.Helper()
	b := clitest.Start(t, nil, bridgeArgs(t, args...)...)
	b.Want(connected)
	if code := b.Interrupt(); code != 0 {
		t.Errorf("exit code %d: %s", code, b.Stderr)
	}
	return b.Stderr.String()
}

// wantFailure runs a command that must fail with the given text, without printing the word "secret".
func wantFailure(t *testing.T, wantCode int, want string, args ...string) {
	t.Helper()
	code, stdout, stderr := clitest.Execute(t, "", args...)
	if code != wantCode || !strings.Contains(stderr, want) || strings.Contains(stdout+stderr, "secret") {
		t.Errorf("%q: exit code %d, %s%s\nwant %d and %q", args, code, stdout, stderr, wantCode, want)
	}
}

// startHubFile starts a hub with these settings, and returns its address.
func startHubFile(t *testing.T, settings string) (*clitest.Command, string) {
	t.Helper()
	file := clitest.WriteFile(t, "hub.conf", "listen: \"127.0.0.1:-1\"\n"+settings+"\n")
	h := clitest.Start(t, nil, "bridge", "--hub", file)
	_, address, _ := strings.Cut(hubOf(t, h), "://")
	return h, address
}

// startProxy returns the address of a proxy that hangs up on clients until it is given a server.
func startProxy(t *testing.T) (address string, server *atomic.Pointer[string]) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	server = new(atomic.Pointer[string])
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(t.Context(), client, server.Load())
		}
	}()
	return listener.Addr().String(), server
}

func forward(ctx context.Context, client net.Conn, address *string) {
	defer client.Close()
	if address == nil {
		return
	}
	server, err := new(net.Dialer).DialContext(ctx, "tcp", *address)
	if err != nil {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server)
}

func TestBridgeWaitsForItsHub(t *testing.T) {
	t.Parallel()
	address, server := startProxy(t)
	b := clitest.Start(t, nil, bridgeArgs(t, "--nats", address)...)
	if !b.Stderr.Await("waiting for the NATS server") {
		t.Fatalf("got %s", b.Stderr)
	}
	_, hub := startHubFile(t, "")
	server.Store(&hub)
	b.Want(connected)
}

func TestWaitingBridgeCanBeInterrupted(t *testing.T) {
	address, _ := startProxy(t)
	b := clitest.Start(t, nil, bridgeArgs(t, "--json", "--nats", "nats://a:secret/@secret,secret#@"+address)...)
	b.Want(`"type":"WAITING"`)
	if code := b.Interrupt(); code != 0 || strings.Contains(b.Stdout.String()+b.Stderr.String(), "secret") {
		t.Errorf("exit code %d: %s%s", code, b.Stdout, b.Stderr)
	}
}

func TestOnlyTemporaryErrorsAreRetried(t *testing.T) {
	for err, want := range map[error]bool{
		nats.ErrNoServers: true,
		&net.OpError{Op: "dial", Err: &net.DNSError{IsNotFound: true}}: true,
		&net.OpError{Op: "read", Err: os.ErrDeadlineExceeded}:          true,
		&net.OpError{Op: "dial", Err: &net.AddrError{}}:                false,
		&net.OpError{Op: "remote error", Err: tls.AlertError(116)}:     false,
		nats.ErrAuthorization: false,
	} {
		if got := isDown(fmt.Errorf("bridge: %w", err)); got != want {
			t.Errorf("%v: got %t, want %t", err, got, want)
		}
	}
}

func TestPasswordsWithOddCharacters(t *testing.T) {
	const password = "secret@secret/secret#secret%secret,secret?secret:"
	users := "authorization { users: [{user: a, password: '" + password + "'}] }"
	_, address := startHubFile(t, users)
	wantConnection(t, "--nats", "nats://a:"+password+"@"+address)
	wantFailure(t, 1, "rejected the user name or password", bridgeArgs(t, "--nats", "nats://a:"+password+"x@"+address)...)
	wantFailure(t, 1, "rejected the user name or password", bridgeArgs(t, "--json", "--nats", "secret/token@"+address)...)
	wantFailure(t, 1, "wrong, missing or expired", bridgeArgs(t, "--nats", address)...)
	wantFailure(t, 2, "expected a URL", bridgeArgs(t, "--nats", "nats://a:secret")...)
	wantFailure(t, 2, "no arguments", bridgeArgs(t, "nats://a:secret@"+address)...)
	wantFailure(t, 2, "with --nats instead", "bridge", "--hub", "nats://a:secret@"+address)
}

func TestOwnHubRefusesAWrongPassword(t *testing.T) {
	log := filepath.Join(t.TempDir(), "hub.log")
	file := clitest.WriteFile(t, "hub.conf", fmt.Sprintf("listen: \"127.0.0.1:-1\"\ntrace: true\nlog_file: %q\nauthorization { user: a, password: right }\n", log))
	wantFailure(t, 1, "rejected the user", bridgeArgs(t, "--hub", file, "--nats", `nats://a:x,secret"secret}secret@hub`)...)
	text, err := os.ReadFile(log)
	if err != nil || !strings.Contains(string(text), "[CONNECT]") || strings.Contains(string(text), "secret") {
		t.Errorf("the trace is %s, %v", text, err)
	}
}
