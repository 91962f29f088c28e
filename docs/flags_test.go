//go:build long

package docs

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/tester/plan"
)

var (
	codeSpan    = regexp.MustCompile("`([^`]+)`")
	commandLine = regexp.MustCompile(`(?:^|[|&;$] *|[A-Z_]+=\S+ |go run \./cmd/)zyre ((?:"[^"]*"|'[^']*'|[^|&;#>"'])*)`)
	longFlag    = regexp.MustCompile(`(?:^|\s)(--[a-z-]+)`)
)

// helps holds the results of help by the first two words of a command line.
var helps = map[string][2]string{}

// help returns the help for the command at the beginning of args, and that command's name.
func help(t *testing.T, args []string) (text, command string) {
	t.Helper()
	words := args[:min(len(args), 2)]
	for i, w := range words {
		if !regexp.MustCompile(`^[a-z]+$`).MatchString(w) {
			words = words[:i]
			break
		}
	}
	key := strings.Join(words, " ")
	if _, known := helps[key]; !known {
		text, command = askHelp(t, words)
		helps[key] = [2]string{text, command}
	}
	return helps[key][0], helps[key][1]
}

// commonFlags returns the help for the flags that most commands share. zyre must have been built.
var commonFlags = sync.OnceValues(func() ([]byte, error) {
	return exec.Command(filepath.Join(binDir, "zyre"), "help", "flags").Output()
})

func askHelp(t *testing.T, words []string) (text, command string) {
	t.Helper()
	out, err := exec.Command(filepath.Join(zyreDir(t), "zyre"), append(words[:len(words):len(words)], "--help")...).CombinedOutput()
	if err != nil {
		return string(out), ""
	}
	usage := regexp.MustCompile(`(?m)^Usage:\n  zyre ?([a-z ]*)`).FindStringSubmatch(string(out))
	if usage == nil {
		return string(out), ""
	}
	if strings.Contains(string(out), "zyre help flags") {
		more, err := commonFlags()
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, more...)
	}
	return string(out), strings.TrimSpace(usage[1])
}

// TestCommandsExist checks every command line of every page, with its flags.
func TestCommandsExist(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	checked := 0
	for _, page := range pages(t) {
		for n, line := range strings.Split(readPage(t, page), "\n") {
			lines := []string{line}
			for _, s := range codeSpan.FindAllStringSubmatch(line, -1) {
				lines = append(lines, s[1])
			}
			for _, l := range lines {
				for _, m := range commandLine.FindAllStringSubmatch(l, -1) {
					if seen[m[1]] {
						continue
					}
					seen[m[1]] = true
					checked++
					checkCommand(t, fmt.Sprintf("%s:%d", page, n+1), m[1])
				}
			}
		}
	}
	if checked < 40 {
		t.Errorf("found only %d commands", checked)
	}
}

func checkCommand(t *testing.T, at, line string) {
	t.Helper()
	args := strings.Fields(line)
	if len(args) == 0 || strings.ToUpper(args[0]) == args[0] {
		return // "zyre" without a command, or "zyre COMMAND"
	}
	text, command := help(t, args)
	if first, _, _ := strings.Cut(command, " "); first != args[0] && !strings.HasPrefix(args[0], "-") && args[0] != "zpinger" {
		t.Errorf("%s: there is no zyre %s", at, args[0])
		return
	}
	for _, flag := range longFlag.FindAllStringSubmatch(line, -1) {
		if !regexp.MustCompile(regexp.QuoteMeta(flag[1]) + `\b`).MatchString(text) {
			t.Errorf("%s: zyre %s has no flag %s", at, command, flag[1])
		}
	}
}

// TestPlansAreValid parses the test plans.
func TestPlansAreValid(t *testing.T) {
	const homeAssistant, prometheus = "mqtt:\n", "groups:\n" // the starts of the YAML blocks that are not plans
	found := 0
	for _, page := range pages(t) {
		for _, b := range blocksOf(t, page) {
			isForOthers := strings.HasPrefix(b.text, homeAssistant) || strings.HasPrefix(b.text, prometheus)
			if b.language != "yaml" || isForOthers {
				continue
			}
			found++
			if _, err := plan.Parse([]byte(b.text)); err != nil {
				t.Errorf("%s:%d: %v", b.page, b.line, err)
			}
		}
	}
	if found == 0 {
		t.Error("no page has a plan")
	}
}
