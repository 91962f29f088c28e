package main

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// wrongUsage lists wrong command lines and their errors.
var wrongUsage = []struct {
	line string
	says string
}{
	{"frobnicate", `zyre: unknown command "frobnicate"`},
	{"monitor", `did you mean "listen" or "top"?`},
	{"lisen", `did you mean "listen"?`},
	{"members", `did you mean "peers"?`},
	{"status", `did you mean "doctor" or "top"?`},
	{"send", `did you mean "pub" or "publish" or "shout" or "whisper"?`},
	{"--frobnicate", "unknown flag"},
	{"listen --frobnicate", "unknown flag"},
	{"listen extra", "zyre: listen takes no arguments"},
	{"listen --for soon", `--for "soon": expected a duration such as 10s`},
	{"listen --port soon", `--port "soon": must be an integer`},
	{"shoot CHAT hello --wait 3s", `did you mean "shout"?`},
	{"whisper bob -x", "put -- before text"},
	{"listen --interface lo --port -1 --swim nowhere", `--swim is "nowhere": expected host:port`},
	{"listen --interface lo --port -1 --swim 127.0.0.1:0 --swim-join a:b:c", `--swim-join is "a:b:c": expected host:port or host`},
	{"mqtt --broker 127.0.0.1:1 --export a --buffer 0", "must be positive"},
	{"mqtt --broker 127.0.0.1:1 --export a --buffer-size 0", "greater than 0"},
	{"listen --count -1", "must not be negative"},
	{"listen --port 70000", "--port is 70000: expected 1 to 65535"},
	{"listen --port 0", "--port is 0"},
	{"listen --interval 1ms", "--interval is 1ms: expected 10ms or more"},
	{"listen --evasive 9s --expired 8s", "--expired is 8s: expected more than Evasive, which is 9s"},
	{"listen --evasive 0s", "must be positive"},
	{"listen --header novalue", "expected key=value"},
	{"listen --header =x", "expected key=value"},
	{"listen --group=", "a name is empty"},
	{"listen --interface [", "--interface"},
	{"listen --listen 70000", "--listen"},
	{"listen --listen 5000-4000", "--listen is \"5000-4000\""},
	{"listen --listen host:port", "--listen"},
	{"listen --peer localhost", "expected tcp://host:port"},
	{"listen --peer tcp://localhost:0", "expected tcp://host:port"},
	{"listen --log-level loud", "debug, info, warn, error or off"},
	{"ping --every 1ms", "--every"},
	{"whisper bob", "expects PEER TEXT..."},
	{"whisper bob hello --wait -1s", "--wait"},
	{"shout CHAT", "expects GROUP TEXT..."},
	{"peers --wait -1s", "--wait"},
	{"chat --wait -1s", "--wait"},
	{"demo --pace 1m", "--pace"},
	{"rollout fw.bin", "is a help topic, not a command"},
	{"demo extra", "takes no arguments"},
	{"version extra", "takes no arguments"},
	{"bench", "requires a subcommand: all, sink, flood"},
	{"bench frobnicate", "has no command"},
	{"bench sink", "expects COUNT"},
	{"bench sink 1", "from 2 to"},
	{"bench sink many", "from 2 to"},
	{"bench flood 10", "expects COUNT SIZE"},
	{"bench flood 10 99999999999", "SIZE"},
	{"bench flood 0 10", "COUNT"},
	{"bench rtt 10 -1", "unknown shorthand flag"},
	{"bench echo --for -1s", "must not be negative"},
	{"bench floor up 10 10", "expected rate or rtt"},
	{"bench floor rate 1 10", "at least 2 messages"},
	{"bench mesh 1 1", "NODES"},
	{"bench mesh 1001 1", "NODES"},
	{"bench mesh 2 0", "SECONDS"},
	{"bench fan 0 10 10", "NODES"},
}

func TestWrongUsageIsExitCode2(t *testing.T) {
	t.Parallel()
	for _, tt := range wrongUsage {
		t.Run(tt.line, func(t *testing.T) {
			code, stdout, stderr := clitest.Execute(t, "", strings.Fields(tt.line)...)
			if code != cli.ExitUsage {
				t.Errorf("exit code %d, want %d", code, cli.ExitUsage)
			}
			if !strings.Contains(stderr, tt.says) || !strings.Contains(stderr, "--help") {
				t.Errorf("stderr says %q, want %q and a hint at --help", stderr, tt.says)
			}
			if stdout != "" {
				t.Errorf("stdout has %q, want nothing", stdout)
			}
		})
	}
}

func TestLongNamesAreRefused(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("n", 256)
	for _, flag := range []string{"--name", "--cluster", "--group"} {
		if code, _, stderr := clitest.Execute(t, "", "listen", flag, long); code != cli.ExitUsage {
			t.Errorf("%s of 256 bytes: exit code %d, stderr %q, want %d", flag, code, stderr, cli.ExitUsage)
		}
	}
	if code, _, _ := clitest.Execute(t, "", "shout", long, "text"); code != cli.ExitUsage {
		t.Errorf("shout to a group of 256 bytes: exit code %d, want %d", code, cli.ExitUsage)
	}
}

// maxDescriptionWords keeps the description of a command to about one screen.
const maxDescriptionWords = 350

func TestEveryCommandHasHelp(t *testing.T) {
	t.Parallel()
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		if cmd.Hidden {
			return
		}
		if cmd.Short == "" || cmd.Long == "" || cmd.Example == "" {
			t.Errorf("%q lacks one of short text, paragraph and examples", cmd.CommandPath())
		}
		if words := len(strings.Fields(cmd.Long)); words > maxDescriptionWords {
			t.Errorf("%q: its description has %d words: move the details to the manual", cmd.CommandPath(), words)
		}
		for _, text := range []string{cmd.Long, cmd.Example} {
			for line := range strings.Lines(text) {
				if len(line) > console.PageWidth+1 {
					t.Errorf("%q: line of %d bytes in its help: %s", cmd.CommandPath(), len(line), line)
				}
			}
		}
		for _, sub := range cmd.Commands() {
			check(sub)
		}
	}
	check(newRoot())

	code, stdout, stderr := clitest.Execute(t, "")
	if code != cli.ExitOK || !strings.Contains(stdout, "Examples:") || stderr != "" {
		t.Errorf("no arguments: exit code %d, stdout %q, stderr %q; want the help", code, stdout, stderr)
	}
}

// The help of zyre leads with the main commands. The help of a command lists its own flags first.
func TestHelpIsInOrder(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line  string
		parts []string
	}{
		{"--help", []string{"Usage:", "Examples:", "Main commands:", "  demo ", "  pub ", "  chat ", "More commands:", "Send and", "Share", "Inspect", "Secure", "Develop", "bench", "Other", "version", "Help topics", "  farm ", "  rollout "}},
		{"map set --help", []string{"Usage:", "Flags:", "--ttl", "--help", "Common flags", "-n, --name", "-j, --json", "zyre help flags"}},
		{"help flags", []string{"-n, --name", "--gossip-connect", "--swim", "--roster", "--log-level"}},
		{"bench --help", []string{"Usage:", "Commands:", "  flood ", "Flags:"}},
		{"bench rtt --help", []string{"Common flags", "--json", "Global flags:", "--cpu-profile"}},
	} {
		_, help, _ := clitest.Execute(t, "", strings.Fields(c.line)...)
		rest := help
		for _, part := range c.parts {
			_, after, ok := strings.Cut(rest, part)
			if !ok {
				t.Errorf("%s: %q is missing or in another place in\n%s", c.line, part, help)
				break
			}
			rest = after
		}
	}
}

func TestHelpOmitsRareFlagsUnlessItMentionsThem(t *testing.T) {
	t.Parallel()
	if _, help, _ := clitest.Execute(t, "", "shout", "--help"); strings.Contains(help, "--swim") {
		t.Errorf("the help of shout lists --swim:\n%s", help)
	}
	if _, help, _ := clitest.Execute(t, "", "listen", "--help"); !strings.Contains(help, "-g, --group") {
		t.Errorf("the help of listen does not list --group, which its examples use:\n%s", help)
	}
}

func TestVersionNamesThePlatform(t *testing.T) {
	t.Parallel()
	for _, arg := range []string{"version", "--version"} {
		code, stdout, _ := clitest.Execute(t, "", arg)
		if code != cli.ExitOK || !strings.HasPrefix(stdout, "zyre ") || !strings.Contains(stdout, "go1.") {
			t.Errorf("%s: exit code %d, stdout %q", arg, code, stdout)
		}
	}
}

// The commands that cobra adds are as strict as zyre's own.
func TestWrongUsageOfHelpAndCompletion(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{
		{"help", "nosuch"}, {"help", "bench", "nosuch"}, {"completion", "nosuch"}, {"completion", "bash", "nosuch"},
	} {
		if code, stdout, stderr := clitest.Execute(t, "", args...); code != cli.ExitUsage || stdout != "" || !strings.Contains(stderr, "nosuch") {
			t.Errorf("%q: exit code %d, stdout %q, stderr %q", args, code, stdout, stderr)
		}
	}
	for _, args := range [][]string{{"help"}, {"help", "bench", "rtt"}, {"completion"}} {
		if code, stdout, _ := clitest.Execute(t, "", args...); code != cli.ExitOK || !strings.Contains(stdout, "Usage:") {
			t.Errorf("%q: exit code %d, stdout %q", args, code, stdout)
		}
	}
}

func TestCompletionScripts(t *testing.T) {
	t.Parallel()
	for _, shell := range []string{"bash", "zsh", "fish", "powershell"} {
		if code, stdout, _ := clitest.Execute(t, "", "completion", shell); code != cli.ExitOK || !strings.Contains(stdout, "zyre") {
			t.Errorf("completion %s: exit code %d, %d bytes", shell, code, len(stdout))
		}
	}
}
