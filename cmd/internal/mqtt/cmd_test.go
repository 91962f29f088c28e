package mqtt

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/eclipse/paho.golang/packets"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand, meshcmd.NewListen))
}

func TestUsageErrors(t *testing.T) {
	for args, want := range map[string]string{
		"--export a":                             "--broker is required",
		"mqtt://ann:hunter2@127.0.0.1":           "accepts no arguments",
		"--broker mqtt://ann:hunter2@127.0.0.1":  "must not contain a password",
		"--broker 127.0.0.1 --buffer-size large": "--buffer-size",
		"--broker 127.0.0.1 --buffer-size 0":     "--buffer-size",
		"--broker 127.0.0.1 --leaf":              "a leaf cannot be a bridge",
		"--broker 127.0.0.1 --import a#":         "--import",

		"--broker 127.0.0.1 --import-retained a#":    "--import-retained",
		"--broker 127.0.0.1 --password-file hunter2": "cannot read the file given to --password-file",
	} {
		code, _, stderr := clitest.Execute(t, "", strings.Fields("mqtt "+args)...)
		if code != cli.ExitUsage || !strings.Contains(stderr, want) || strings.Contains(stderr, "hunter2") {
			t.Errorf("%s: exit code %d, %q", args, code, stderr)
		}
	}
}

func TestWaitsForTheBrokerAndAnnouncesItself(t *testing.T) {
	port := clitest.Port(t)
	broker := fmt.Sprintf("127.0.0.1:%d", hosttest.FreePort(t))
	listener, _ := clitest.StartListen(t, port, "listener")
	bridge := clitest.Start(t, nil, clitest.OnLoopback(port, "mqtt", "--broker", broker, "--export", "a,b", "--import", "c", "--map", "d", "--json")...)
	bridge.Want(`{"type":"WAITING","broker":"` + broker + `","reason":`)
	listener.Want(`"X-MQTT-BRIDGE":"started 1`)
	listener.Want(`\nexport a,b\nimport c\nmap d"`)
	if code := bridge.Interrupt(); code != cli.ExitOK {
		t.Errorf("exit code %d, %s", code, bridge.Stderr)
	}
}

func TestForeignWildcardsAreRefused(t *testing.T) {
	broker := fmt.Sprintf("127.0.0.1:%d", hosttest.FreePort(t))
	for _, flag := range []string{"--export=a/*", "--import=b.>", "--import-retained=>"} {
		if code, _, stderr := clitest.Execute(t, "", "mqtt", "--broker", broker, flag); code != cli.ExitUsage || !strings.Contains(stderr, "are not wildcards") {
			t.Errorf("%s: exit code %d, %s", flag, code, stderr)
		}
	}
}

func TestWrongPasswordFromTheEnvironment(t *testing.T) {
	t.Setenv("MQTT_USER", "ann")
	t.Setenv("MQTT_PASSWORD", "hunter2")
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	bridge := clitest.Start(t, nil, clitest.OnLoopback(clitest.Port(t), "mqtt", "--broker", listener.Addr().String())...)
	conn, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	p, err := packets.ReadPacket(conn)
	if err != nil {
		t.Fatal(err)
	}
	if login := p.Content.(*packets.Connect); login.Username != "ann" || string(login.Password) != "hunter2" {
		t.Errorf("got %v", login)
	}
	(&packets.Connack{ReasonCode: packets.ConnackBadUsernameOrPassword, Properties: &packets.Properties{}}).WriteTo(conn)
	if code := bridge.Exit(); code != cli.ExitFailure || !strings.Contains(bridge.Stderr.String(), "bad user name or password") {
		t.Errorf("exit code %d, %s", code, bridge.Stderr)
	}
}
