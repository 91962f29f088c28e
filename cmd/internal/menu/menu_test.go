package menu

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
)

func TestEveryCommandIsInItsGroup(t *testing.T) {
	full := func(name string) *cobra.Command { return &cobra.Command{Use: name} }
	root := New("zyre", Large{full("chat"), full("top"), full("log"), full("bridge"), full("mqtt"), full("demo"), full("bench"), full("tester"), full("man"), nil})
	groups := map[string]string{}
	for _, cmd := range root.Commands() {
		if !cmd.Hidden {
			groups[cmd.Name()] = cmd.GroupID
		}
	}
	for group, names := range map[string]string{
		"Send and receive messages":    "chat whisper shout post inbox letters serve call pipe",
		"Share files and state":        "publish receive inventory track filemq map lease",
		"Inspect and connect the mesh": "peers top listen ping services doctor log gossip bridge mqtt",
		"Secure a mesh":                "roster keygen keyring",
		"Develop and test":             "demo bench tester",
		"":                             "version man",
	} {
		for name := range strings.FieldsSeq(names) {
			if got, ok := groups[name]; !ok || got != group {
				t.Errorf("%s: listed is %t, in group %q; want %q", name, ok, got, group)
			}
		}
	}
	if got := len(root.Groups()); got != 5 {
		t.Errorf("%d groups, want 5", got)
	}
}

func TestFamiliarWordsSuggestCommands(t *testing.T) {
	root := New("zyre-device", Large{})
	for word, want := range map[string]string{"tell": "whisper", "download": "receive", "lock": "lease", "who": "peers", "invite": "roster"} {
		if got := root.SuggestionsFor(word); !slices.Contains(got, want) {
			t.Errorf("%s: suggests %q, want %s", word, got, want)
		}
	}
}

func TestTheSmallProgramCanWriteToTheLog(t *testing.T) {
	if code, out := runSmall(t, "log write --help"); code != cli.ExitOK || !strings.Contains(out, "--attr") {
		t.Errorf("exit code %d, %q", code, out)
	}
}

func TestOnlyFixedArgumentsCanBeKeys(t *testing.T) {
	t.Chdir(t.TempDir())
	const key = "K3HW^WVq.zo69t)(umF>:XvwTj:QGN^yKlWaV*?S"
	if got, err := expandPaths([]string{key}, allArguments); err == nil {
		t.Errorf("a pattern that looks like a key is not expanded: %q", got)
	}
}

func TestHelpLeadsWithTheMainCommandsAndNamesAll(t *testing.T) {
	_, help := runSmall(t, "--help")
	_, commands, _ := strings.Cut(help, "Main commands:\n")
	main, more, _ := strings.Cut(commands, "More commands:\n")
	if !strings.HasPrefix(main, "  peers ") {
		t.Errorf("the first available main command is not peers:\n%s", main)
	}
	var others []string
	for line := range strings.Lines(more) {
		_, names, _ := strings.Cut(strings.TrimSpace(line), "  ") // after the title of the group
		others = append(others, strings.Split(strings.TrimSpace(names), ", ")...)
	}
	for _, cmd := range New("zyre-device", Large{}).Commands() {
		isMain := strings.Contains(main, "  "+cmd.Name()+" ")
		isOther := slices.Contains(others, cmd.Name())
		isListed := isMain || isOther
		if isListed == cmd.Hidden {
			t.Errorf("%s: listed is %t, hidden is %t", cmd.Name(), isListed, cmd.Hidden)
		}
		if isMain && isOther {
			t.Errorf("%s is listed twice", cmd.Name())
		}
	}
}
