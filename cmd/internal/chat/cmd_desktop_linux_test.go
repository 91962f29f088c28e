//go:build long

package chat

import (
	"bufio"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/coder/websocket"
	"github.com/godbus/dbus/v5"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const (
	notifications     = "org.freedesktop.Notifications"
	notificationsPath = "/org/freedesktop/Notifications"
	// busConfig has no service directories, so the bus cannot start the system's notification server.
	busConfig = `<busconfig><listen>unix:tmpdir=/tmp</listen><policy context="default">
<allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>`
)

// startDesktop starts a private session bus with a notification server, which logs its calls.
func startDesktop(t *testing.T) (*dbus.Conn, *clitest.Output) {
	if _, err := exec.LookPath("dbus-daemon"); err != nil {
		t.Skip(err)
	}
	daemon := exec.Command("dbus-daemon", "--print-address", "--config-file", clitest.WriteFile(t, "bus.conf", busConfig))
	daemon.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	out, err := daemon.StdoutPipe()
	check.NoError(t, err)
	check.NoError(t, daemon.Start())
	t.Cleanup(func() {
		check.NoError(t, daemon.Process.Signal(syscall.SIGTERM))
		check.NoError(t, daemon.Wait())
	})
	address, _, err := bufio.NewReader(out).ReadLine()
	check.NoError(t, err)
	t.Setenv("DBUS_SESSION_BUS_ADDRESS", string(address))
	bus, err := dbus.Connect(string(address), dbus.WithContext(t.Context()))
	check.NoError(t, err)
	calls := clitest.NewOutput()
	check.NoError(t, bus.ExportMethodTable(map[string]any{
		"GetCapabilities": func() ([]string, *dbus.Error) { return []string{"actions", "body-markup"}, nil },
		"Notify": func(_ string, replaces uint32, _, title, body string, _ []string, _ map[string]dbus.Variant, _ int32) (uint32, *dbus.Error) {
			fmt.Fprintf(calls, "%d %s: %s\n", replaces, title, body)
			return 7, nil
		},
		"CloseNotification": func(id uint32) *dbus.Error {
			fmt.Fprintln(calls, "close", id)
			return nil
		},
	}, notificationsPath, notifications))
	_, err = bus.RequestName(notifications, 0)
	check.NoError(t, err)
	return bus, calls
}

// openWindow connects to the URL in a chat's output, as a browser would.
func openWindow(t *testing.T, output string) {
	link := regexp.MustCompile(`(http://[\d.:]+)/\?open=(\w+)`).FindStringSubmatch(output)
	origin := link[1]
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, origin+"/api/window", strings.NewReader(`{"code":"`+link[2]+`"}`))
	check.NoError(t, err)
	request.Header.Set("Origin", origin)
	response, err := http.DefaultClient.Do(request)
	check.NoError(t, err)
	defer response.Body.Close()
	var keys struct{ Request string }
	check.NoError(t, json.NewDecoder(response.Body).Decode(&keys))
	socket, _, err := websocket.Dial(t.Context(), origin+"/api/socket?auth="+keys.Request, &websocket.DialOptions{HTTPHeader: request.Header})
	check.NoError(t, err)
	t.Cleanup(func() { socket.CloseNow() })
	_, _, err = socket.Read(t.Context())
	check.NoError(t, err)
}

func TestAChatWithoutAWindowNotifiesOnTheDesktop(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	bus, calls := startDesktop(t)
	want := func(call string) {
		t.Helper()
		if !calls.Await(call) {
			t.Fatalf("%q is missing from:\n%s", call, calls)
		}
	}
	t.Setenv("BROWSER", filepath.Join(t.TempDir(), "missing")) // so that the chat prints the URL
	port := clitest.Port(t)
	state := t.TempDir()
	check.NoError(t, os.Mkdir(state+"/open", 0o700))
	check.NoError(t, os.WriteFile(state+"/open/notify.json", []byte(`{"CHAT":"all"}`), 0o600))
	bob := clitest.StartChat(t, port, "bob", "--state", t.TempDir())
	bob.Type("while you were offline\n/search offline")
	bob.Want("while you were offline")
	ann := clitest.Start(t, nil, clitest.OnLoopback(port, "chat", "--background", "--name", "ann", "--state", state)...)
	want("0 bob in CHAT: while you were offline\n")
	bob.Want("ann is here")
	bob.Type(`/w ann <b>tea</b> & "$(date)"`)
	want(`0 bob (private): &lt;b&gt;tea&lt;/b&gt; &amp; "$(date)"`)
	bob.Type("/w ann " + strings.Repeat("é", 300))
	want("7 bob (private): " + strings.Repeat("é", 200) + "…\n")
	if out := ann.Stdout.String(); strings.Contains(out, "browser") || strings.Contains(out, "<b>") {
		t.Errorf("the chat has opened a window or printed a message:\n%s", out)
	}
	check.NoError(t, bus.Emit(notificationsPath, notifications+".ActionInvoked", uint32(7), "default"))
	ann.Want("/?open=")
	openWindow(t, ann.Stdout.String())
	bob.Type("seen in the window")
	bob.Type("/delete " + strings.Repeat("é", 300))
	want("close 7")
	if strings.Contains(calls.String(), "seen in the window") {
		t.Errorf("notified while a window was open:\n%s", calls)
	}

	wantResult(t, cli.ExitUsage, "missing", clitest.OnLoopback(port, "chat", "--background", "--secret-file", state+"/missing")...)
	want("Zyre Chat has stopped: --secret-file")
}

func TestAutostartRepeatsTheSettings(t *testing.T) {
	home := t.TempDir()
	t.Chdir(home)
	hosttest.SetHome(t, home)
	t.Setenv(clitest.DefaultChatState, home+"/chat")
	t.Setenv("ZYRE_INTERFACE", "lo")
	t.Setenv("ZYRE_SECRET_FILE", "secret")
	wantResult(t, cli.ExitUsage, "ZYRE_SECRET_FILE", "chat", "--autostart", "on")
	check.NoError(t, os.WriteFile("secret", []byte(passphrase), 0o600))
	wantResult(t, cli.ExitUsage, "expected on or off", "chat", "--autostart", "yes")
	wantResult(t, 1, "stores nothing", "chat", "--autostart", "on", "--state=")
	wantResult(t, 1, "cannot store", "chat", "--autostart", "on", "--inbox", "two\nlines")
	wantResult(t, cli.ExitOK, "now starts", "chat", "--autostart", "on", "--open", "-n", `Ann "$5" 1%\`, "-g", `a\,b`, "-g", "c")
	entries, _ := filepath.Glob(".config/autostart/*.desktop")
	if len(entries) != 1 {
		t.Fatalf("entries: %q", entries)
	}
	entry, err := os.ReadFile(entries[0])
	check.NoError(t, err)
	want := " chat --background --secret-file=" + home + `/secret "--name=Ann \\"\\$5\\" 1%%\\\\" --interface=lo "--group=a\\\\,b" --group=c` + "\n"
	if !strings.HasSuffix(string(entry), want) {
		t.Errorf("%s does not end with %s", entry, want)
	}
	wantResult(t, cli.ExitOK, "was not set", "chat", "--autostart", "off", "--state", "other")
	wantResult(t, cli.ExitOK, "no longer", "chat", "--autostart", "off")
	wantResult(t, cli.ExitOK, "was not set", "chat", "--autostart", "off")
}

func TestEncryptionIsRememberedFromAutostart(t *testing.T) {
	hosttest.NewHome(t)
	t.Setenv(clitest.DefaultChatState, t.TempDir())
	port := clitest.Port(t)
	secret := filepath.Join(t.TempDir(), "secret")
	check.NoError(t, os.WriteFile(secret, []byte(passphrase), 0o600))
	wantResult(t, cli.ExitOK, "starts at login", clitest.OnLoopback(port, "chat", "--autostart=on", "--secret-file", secret)...)
	plain := clitest.Start(t, strings.NewReader(""), clitest.OnLoopback(port, "chat", "--open", "--json", "--cluster=plain")...)
	plain.Want(`"WINDOW"`)
	plain.Interrupt()
	check.NoError(t, os.Remove(secret))
	for _, mode := range []string{"--open", "--background"} {
		wantResult(t, cli.ExitUsage, "cannot start your last chat", clitest.OnLoopback(port, "chat", "--json", mode)...)
	}
}
