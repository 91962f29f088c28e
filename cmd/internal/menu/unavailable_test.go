package menu

import (
	"bytes"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd"
)

func runSmall(t *testing.T, line string) (code int, output string) {
	var out bytes.Buffer
	code = cli.Run(t.Context(), New("zyre-device", Large{}), strings.Fields(line), nil, &out, &out)
	return code, out.String()
}

func TestAnUnavailableCommandRefersToTheFullProgram(t *testing.T) {
	commands := []string{"chat", "top", "bridge", "mqtt", "demo", "bench", "tester", "man"}
	for _, cmd := range logcmd.New().Commands() {
		if cmd.Name() != "write" {
			commands = append(commands, "log "+cmd.Name())
		}
	}
	for _, name := range commands {
		want := fmt.Sprintf(`run "zyre %s" from the full program`, name)
		if code, out := runSmall(t, name+" all --db x"); code != cli.ExitUsage || !strings.Contains(out, want) {
			t.Errorf("%s: exit code %d, %q", name, code, out)
		}
		if _, out := runSmall(t, "help "+name); !strings.Contains(out, want) {
			t.Errorf("help %s: %q", name, out)
		}
	}
	if _, out := runSmall(t, "--help"); strings.Contains(out, "Develop and test") || !strings.Contains(out, "pipe") {
		t.Errorf("the help is %s", out)
	}
	if _, out := runSmall(t, "--version"); !strings.HasPrefix(out, "zyre-device ") {
		t.Errorf("the version is %q", out)
	}
}

func TestTheSmallProgramImportsNothingLarge(t *testing.T) {
	out, err := exec.Command("go", "list", "-tags", "noswim,nosqlite", "-deps", "github.com/zyremesh/go-zyre/cmd/zyre-device").Output()
	if err != nil {
		t.Fatal(err)
	}
	large := regexp.MustCompile(`(?m)^.*(modernc|memberlist|crypto/tls|nats-io|jackc|charm\.land|prometheus|cobra/doc|encoding/japanese|go-zyre/tester|zrelog/(collector|store|page)).*$`)
	if found := large.FindAllString(string(out), -1); found != nil {
		t.Errorf("it imports %q", found)
	}
}
