package bridgecmd

import (
	"errors"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestOpenHubWarns(t *testing.T) {
	const user = "users: [{user: a, password: b}]"
	for settings, want := range map[string]string{
		"":                                   "no users",
		"accounts { A {} }":                  "no users",
		"accounts { $SYS { " + user + " } }": "without a password",
		"no_auth_user: a\nauthorization { " + user + " }": "without a password",
		"authorization { " + user + " }":                  "",
		"authorization { token: b }":                      "",
		"accounts { A { " + user + " } }":                 "",
	} {
		h, address := startHubFile(t, settings)
		nc, err := nats.Connect(address, nats.Timeout(clitest.Timeout))
		if err == nil {
			nc.Close()
		}
		h.Interrupt()
		warned := strings.Contains(h.Stderr.String(), "anyone")
		if warned != (err == nil) || !strings.Contains(h.Stderr.String(), want) {
			t.Errorf("%s: a stranger gets %v, and the hub says %s", settings, err, h.Stderr)
		}
	}
}

func TestUserWithoutPasswordWarns(t *testing.T) {
	t.Setenv("EMPTY", "")
	for settings, want := range map[string]int{
		"authorization { users: [{user: a, password: $EMPTY}, {user: b, password: c}] }": 1,
		"authorization { user: a }":                             1,
		"accounts { A { users: [{user: a}] } }":                 1,
		"authorization { user: a, password: b }":                0,
		"no_auth_user: a\nauthorization { users: [{user: a}] }": 0,
		"authorization { users: [{nkey: " + check.Must(check.Must(nkeys.CreateUser()).PublicKey()) + "}] }": 0,
	} {
		h, _ := startHubFile(t, settings)
		h.Interrupt()
		got := h.Stderr.String()
		if strings.Count(got, "has no password") != want || strings.Count(got, `user "a"`) != want {
			t.Errorf("%s: got %s", settings, got)
		}
	}
}

// hangUp sends SIGHUP to this process, and waits for the answer of a hub.
func hangUp(t *testing.T, h *clitest.Command, want string) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("Windows has no SIGHUP")
	}
	if err := check.Must(os.FindProcess(os.Getpid())).Signal(syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	if !h.Stderr.Await(want) {
		t.Fatalf("got %s, want %q", h.Stderr, want)
	}
}

func TestHangupReloads(t *testing.T) {
	const listen = "\ufefflisten: \"127.0.0.1:-1\"\n"
	file := clitest.WriteFile(t, "hub.conf", listen+"authorization { user: a, password: old }\n")
	h := clitest.Start(t, nil, "bridge", "--hub", file)
	url := hubOf(t, h)
	for _, step := range []struct{ text, says, valid, invalid string }{
		{listen + "authorization { user: a, password: $secret }\n", "keeps its configuration: " + file + ":2", "old", "new"},
		{"", "is empty", "old", "new"},
		{listen + "server_name: secret\n", "restart the hub", "old", "new"},
		{listen + "log_file: \"" + file + "/log\"\n", "log_file: ", "old", "new"},
		{listen + "authorization { user: a, password: new }\n", "has reloaded", "new", "old"},
	} {
		if err := os.WriteFile(file, []byte(step.text), 0o600); err != nil {
			t.Fatal(err)
		}
		hangUp(t, h, step.says)
		nc, err := nats.Connect(url, nats.UserInfo("a", step.valid), nats.Timeout(clitest.Timeout))
		if err != nil {
			t.Fatalf("after %q: %v", step.text, err)
		}
		nc.Close()
		if _, err := nats.Connect(url, nats.UserInfo("a", step.invalid), nats.Timeout(clitest.Timeout)); !errors.Is(err, nats.ErrAuthorization) {
			t.Errorf("after %q: got %v for the other password", step.text, err)
		}
	}
	if err := os.WriteFile(file, []byte(listen+"authorization { user: a }\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	hangUp(t, h, `"a" has no password`)
	if strings.Contains(h.Stderr.String(), "secret") {
		t.Errorf("got %s", h.Stderr)
	}
}

func TestHangupWithoutAFile(t *testing.T) {
	h := clitest.Start(t, nil, "bridge", "--hub", "127.0.0.1:0")
	hubOf(t, h)
	hangUp(t, h, "no configuration file to reload")
}
