package rostercmd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/fleet"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/roster"
	"github.com/zyremesh/go-zyre/zyretest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, NewKeygen, NewKeyring, meshcmd.NewListen, meshcmd.NewPeers, meshcmd.NewGossip, transfer.NewReceive, fleet.NewCommand), clitest.IgnoreProbe())
}

// A network runs commands on a port of its own.
type network struct {
	t    *testing.T
	port string
}

func (n network) args(dir string, args ...string) []string {
	return clitest.OnLoopback(n.port, append(append([]string{"roster"}, args...), "--roster", dir)...)
}

// want runs "zyre roster" with a directory, and checks its exit code and that its output matches.
func (n network) want(code int, pattern, dir string, args ...string) {
	n.t.Helper()
	got, stdout, stderr := clitest.Execute(n.t, "", n.args(dir, args...)...)
	if got != code || !regexp.MustCompile(pattern).MatchString(stdout+stderr) {
		n.t.Errorf("%q exits with %d, want %d and %q:\n%s%s", args, got, code, pattern, stdout, stderr)
	}
}

func TestMemberLifecycle(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	office, gw := t.TempDir(), t.TempDir()
	n.want(cli.ExitOK, "office owns a new mesh", office, "init", "office")
	inviter := clitest.Start(t, nil, n.args(office, "invite", "gw", "--role", "gateway,backup", "--json")...)
	inviter.Want("}\n")
	var in jsonInvite
	if err := json.Unmarshal([]byte(inviter.Stdout.String()), &in); err != nil || in.Type != "INVITE" {
		t.Fatalf("%v: %s", err, inviter.Stdout)
	}
	n.want(cli.ExitFailure, "mistyped", gw, "join", in.Code[1:])
	n.want(cli.ExitOK, `joined as gw \(gateway, backup\)`, gw, append([]string{"join"}, strings.Split(strings.ToLower(in.Code), "-")...)...)
	if code := inviter.Exit(); code != cli.ExitOK {
		t.Fatalf("invite exits with %d: %s", code, inviter.Stderr)
	}
	n.want(cli.ExitOK, `gw +gateway,backup +away`, office, "list", "--wait", "50ms")
	listener, _ := clitest.StartListen(t, n.port, "kitchen", "--roster", gw)
	n.want(cli.ExitOK, `gw +gateway,backup +here`, office, "list", "--wait", "1m")
	n.want(cli.ExitOK, "Roster 3 is at: gw, office", office, "roles", "gw", "lamp", "--wait", "1m")
	n.want(cli.ExitUsage, "gw has these roles: lamp\n.*pass '' instead", office, "roles", "gw")
	n.want(cli.ExitUsage, "gw has these roles: lamp", office, "roles", "gw", ",")
	n.want(cli.ExitUsage, "nobody is not a member", office, "roles", "nobody")
	n.want(cli.ExitOK, "gw has no roles", office, "roles", "gw", "", "--wait", "1m")
	n.want(cli.ExitFailure, "only the owner", gw, "roles", "gw", "admin", "--wait", "50ms")
	n.want(cli.ExitFailure, "add --force", office, "leave")
	n.want(cli.ExitOK, "gw was removed", office, "remove", "gw", "--wait", "1m")
	listener.Interrupt()
	n.want(cli.ExitOK, "zyre roster remove gw", gw, "leave")
	n.want(cli.ExitFailure, "has no roster", gw, "list")
}

func TestRulesRoundTrip(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	office := meshtest.NewRoster(t, "").Dir("owner")
	file := filepath.Join(t.TempDir(), "rules.txt")
	for _, c := range []struct {
		text, pattern string
		code          int
	}{
		{"owner call a\r\nowner run b\r\n", `rules.txt: line 2: unknown verb "run"`, cli.ExitFailure},
		{"sensor call a\n", `rules.txt: line 1: no member has the name or role "sensor"`, cli.ExitFailure},
		{"owner keep readings/*\n", "line 1 of the rules: readings/. allows nothing", cli.ExitOK},
		{"owner serve port:80, port:90*\nowner call port:http\n", "line 2 of the rules: port:http allows nothing", cli.ExitOK},
		{"owner write topic:home/#\n", "the wildcard in rules is", cli.ExitOK},
		{"owner publish topic:home\n", "the verb for topics is write", cli.ExitOK},
		{"\ufeff# mine\r\nowner\tcall a\r\n", "There is 1 rule", cli.ExitOK},
	} {
		if err := os.WriteFile(file, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		n.want(c.code, c.pattern, office, "rules", file)
	}
	n.want(cli.ExitFailure, "standard input is empty", office, "rules", "-")
	n.want(cli.ExitOK, "^# mine\nowner\tcall a\n$", office, "rules")
}

func TestBadRulesFilesChangeNothing(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	const released = "owner write \"a/*\"\n" // A stored roster may have this line.
	office := meshtest.NewRoster(t, released).Dir("owner")
	for text, pattern := range map[string]string{
		"":                               "rules is empty",
		"\ufeff \r\n":                    "rules is empty",
		released + "owner write \"b\"\n": `rules: line 2: "b" allows nothing, because quotes`,
		"owner publish \"a/*\"\n":        "rules: line 1: ",
	} {
		n.want(cli.ExitFailure, pattern, office, "rules", clitest.WriteFile(t, "rules", text))
	}
	n.want(cli.ExitOK, `^owner write "a/."\nzyre: line 1 of the rules: .* allows nothing.*\n$`, office, "rules")
	n.want(cli.ExitOK, `line 2 of the rules: "a/." allows nothing`, office, "rules", clitest.WriteFile(t, "rules", "owner call b\n"+released))
	n.want(cli.ExitOK, "There are no rules", office, "rules", clitest.WriteFile(t, "rules", "# none\n"))
}

func TestJoinReadsItsCodeFromStandardInput(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	gw := t.TempDir()
	inviter := clitest.Start(t, nil, n.args(meshtest.NewRoster(t, "").Dir("owner"), "invite", "gw", "--json")...)
	inviter.Want("}\n")
	var in jsonInvite
	if err := json.Unmarshal([]byte(inviter.Stdout.String()), &in); err != nil {
		t.Fatal(err)
	}
	n.want(cli.ExitUsage, "standard input is empty", gw, "join")
	if code, stdout, stderr := clitest.Execute(t, "\ufeff\r\n"+in.Code+"\r\nmore", n.args(gw, "join", "-")...); code != cli.ExitOK {
		t.Errorf("exit code %d: %s%s", code, stdout, stderr)
	}
}

func TestAnOwnerFromABackupSignsTheNewestRoster(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	m := meshtest.NewRoster(t, "", "gw")
	file := filepath.Join(m.Dir("owner"), "roster")
	backup, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	m.SetRules("gw call reboot")
	if err := os.WriteFile(file, backup, 0o600); err != nil {
		t.Fatal(err)
	}
	clitest.StartListen(t, n.port, "gw", "--roster", m.Dir("gw"))
	n.want(cli.ExitOK, "is at: gw, owner, s1", m.Dir("owner"), "add", "s1", "--out", m.Dir("s1"), "--wait", "1m")
	if list, err := roster.Read(m.Dir("s1")); err != nil || list.Rules != "gw call reboot\n" {
		t.Errorf("the new member has %+v, %v", list, err)
	}
}

func TestAGossipHubLearnsOfNewMembers(t *testing.T) {
	t.Parallel()
	m := meshtest.NewRoster(t, "", "hub")
	port := clitest.Port(t)
	server := clitest.Start(t, nil, "gossip", "serve", "--bind", "tcp://*:"+port, "--interface", "lo", "--roster", m.Dir("hub"), "--json")
	server.Want("}\n")
	connect := []string{"--gossip-connect", "tcp://127.0.0.1:" + port + "|" + m.Config("hub").Security.Cert.String()}
	if err := roster.Add(m.Dir("owner"), m.Dir("s1"), "s1"); err != nil {
		t.Fatal(err)
	}
	owner, _ := clitest.StartListen(t, "-1", "owner", append(connect, "--roster", m.Dir("owner"))...)
	zyretest.Wait(t, func() bool {
		list, err := roster.Read(m.Dir("hub"))
		return err == nil && len(list.Members) == 3
	}, "the hub has not got the roster")
	_, id := clitest.StartListen(t, "-1", "s1", append(connect, "--roster", m.Dir("s1"))...)
	owner.Want(id)
	server.Want(id)
}

func TestSecurityPrecedence(t *testing.T) {
	long.Only(t)
	m := meshtest.NewRoster(t, "", "gw")
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("five random words and more\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	t.Setenv(clitest.DefaultRoster, m.Dir("owner"))
	for _, c := range []struct {
		variable, value string
		flags           []string
		member, stderr  string
	}{
		{member: "owner"},
		{flags: []string{"--known", filepath.Join(t.TempDir(), "known")}, member: "owner"},
		{flags: []string{"--roster", m.Dir("gw")}, member: "gw"},
		{variable: "ZYRE_ROSTER", value: m.Dir("gw"), member: "gw"},
		{variable: "ZYRE_ALLOW", value: "any", flags: []string{"--roster", m.Dir("gw")}, member: "gw"},
		{flags: []string{"--roster="}, stderr: "--roster= turns off the roster"},
		{flags: []string{"--secret-file", secret}, stderr: "--secret-file turns off the roster"},
		{variable: "ZYRE_ALLOW", value: "any", stderr: "ZYRE_ALLOW turns off the roster"},
		{variable: "ZYRE_ROSTER", value: m.Dir("gw"), flags: []string{"--allow", "any"}, stderr: "--allow turns off the roster"},
		{flags: []string{"--roster", m.Dir("gw"), "--allow", "any"}, stderr: "cannot be used together"},
		{flags: []string{"--roster", t.TempDir()}, stderr: "has no roster"},
	} {
		t.Run("", func(t *testing.T) {
			if c.variable != "" {
				t.Setenv(c.variable, c.value)
			}
			args := clitest.OnLoopback("-1", append([]string{"listen", "--json", "--for", "1ms"}, c.flags...)...)
			_, stdout, stderr := clitest.Execute(t, "", args...)
			isMember := strings.Contains(stdout, `"member":"`+c.member)
			if isMember != (c.member != "") || !strings.Contains(stderr, c.stderr) || c.stderr == "" && stderr != "" {
				t.Errorf("%s %q:\n%s%s", c.variable, c.flags, stdout, stderr)
			}
		})
	}
}

func TestWarningsAboutRulesAreLimited(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	office := meshtest.NewRoster(t, "").Dir("owner")
	for count, wantRest := range map[int]string{5: "", 6: "zyre: and 1 more such rules\n"} {
		rules := strings.Repeat("owner keep a/b\n", count)
		code, _, stderr := clitest.Execute(t, rules, n.args(office, "rules", "-", "--wait", "50ms")...)
		rest := regexp.MustCompile(`zyre: and .*\n`).FindString(stderr)
		if code != cli.ExitOK || strings.Count(stderr, "allows nothing") != 5 || rest != wantRest {
			t.Errorf("%d rules: exit code %d:\n%s", count, code, stderr)
		}
	}
}

func TestAnInterruptedListPrintsOneMessage(t *testing.T) {
	t.Parallel()
	n := network{t, clitest.Port(t)}
	office := t.TempDir()
	n.want(cli.ExitOK, "", office, "init", "office")
	n.want(cli.ExitOK, "", office, "add", "gw", "--out", filepath.Join(t.TempDir(), "gw"), "--wait", "1ms")
	for range 10 { // The synchronization notices the interruption only half of the time.
		list := clitest.Start(t, nil, n.args(office, "list", "--wait", "1m", "--json")...)
		list.Want("READY")
		const want = "zyre: the command was interrupted before it changed anything\n"
		if code := list.Interrupt(); code != cli.ExitFailure || list.Stderr.String() != want {
			t.Fatalf("exit code %d, with %q", code, list.Stderr)
		}
	}
}
