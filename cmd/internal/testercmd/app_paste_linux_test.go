//go:build long

package testercmd

import (
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd/apptest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// quickApp starts a command line for a test without faults.
const quickApp = "bin/zyre tester app --hosts 1 --duration 1s --faults none "

// A project is a directory with an awkward name, which contains the program as bin/zyre.
type project struct {
	*testing.T
	dir, cache string
}

func newProject(t *testing.T) project {
	t.Helper()
	t.Parallel()
	p := project{t, filepath.Join(t.TempDir(), `it's "my" $dir`), filepath.Join(t.TempDir(), "a cache's name")}
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	p.write("bin/keep", "")
	if err := os.Symlink(self, filepath.Join(p.dir, "bin", "zyre")); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p project) write(name, script string) {
	writeAppFile(p.T, filepath.Join(p.dir, name), script, 0o755)
}

// paste runs a line in a shell, checks its exit code, and returns its output.
func (p project) paste(line string, wantCode int) string {
	p.Helper()
	cmd := exec.CommandContext(clitest.Context(p.T), "/bin/sh", "-c", line)
	cmd.Dir = p.dir
	cmd.Env = append(cmd.Environ(), clitest.AsProgram+"=yes", "XDG_CACHE_HOME="+p.cache, "SUDO_COMMAND=")
	out, err := cmd.CombinedOutput()
	if strings.Contains(string(out), apptest.ErrUnsupported.Error()) {
		p.Skip(string(out))
	}
	if cmd.ProcessState.ExitCode() != wantCode {
		p.Fatalf("%s\nended with %v, want exit code %d:\n%s", line, err, wantCode, out)
	}
	return string(out)
}

// find returns the group of pattern in text.
func (p project) find(text, pattern string) string {
	p.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		p.Fatalf("no match for %s in:\n%s", pattern, text)
	}
	return match[1]
}

func (p project) repeatLine(output string) string {
	p.Helper()
	return p.find(output, `(?s)To repeat it:\n  (.*?)\n(zyre: the test failed\n)?$`)
}

func TestTheRepeatLineRunsTheFixedProgram(t *testing.T) {
	for name, arguments := range map[string]string{
		"outside --dir":    `--dir "other's" -- sh run/host-1/app.sh`,
		"inside --dir":     `--dir run -- run/host-1/app.sh`,
		"current --dir":    `--dir . -- run/host-1/app.sh`,
		"host's directory": `--dir run -- sh app.sh`,
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			p.write("run/host-1/app.sh", "touch stale; exit 3")
			repeat := p.repeatLine(p.paste(quickApp+"--duration 1h "+arguments, cli.ExitFailure))
			p.write("run/host-1/app.sh", "test ! -e stale || exit 5; exit 4")
			p.find(p.paste(repeat, cli.ExitFailure), "(host-1 ended with exit code 4)")
		})
	}
}

func TestThePagesRepeatLineKeepsEveryCharacter(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	p := newProject(t)
	p.write("app", `printf %s "$1" >>"$ZYRE_TESTER_CWD"/seen; exit 3`)
	const argument = "<a> & 'b'\n\x1b\r\u00a0\xff"
	repeat := p.repeatLine(p.paste(quickApp+"--duration 1h --html page -- ./app "+apptest.Quote(argument), cli.ExitFailure))
	inPage := html.UnescapeString(p.find(p.paste("cat page", cli.ExitOK), `(?s)To repeat it</h2>\n<pre>(.*?)</pre>`))
	if inPage != repeat {
		t.Errorf("the page has %s, and the verdict %s", inPage, repeat)
	}
	p.paste(inPage, cli.ExitFailure)
	clitest.WantFile(t, filepath.Join(p.dir, "seen"), argument+argument)
}

func TestAPlanFromAPipeCanBeRepeatedAndEdited(t *testing.T) {
	long.Only(t)
	p := newProject(t)
	first := p.paste("echo 0s 0s split host-1 | bin/zyre tester app --duration 1s --hosts 2 --plan /dev/stdin -- true", cli.ExitOK)
	repeat := p.repeatLine(first)
	p.find(p.paste(repeat, cli.ExitOK), "(FAULT +split)")
	flags := p.find(first, "below, add (.*)")
	p.paste("set -- "+flags+`; echo 0s 0s freeze host-2 >>"$2"`, cli.ExitOK)
	p.find(p.paste(strings.Replace(repeat, " -- ", " "+flags+" -- ", 1), cli.ExitOK), "(FAULT +freeze)")
}

func TestAdviceAboutPathsWorks(t *testing.T) {
	const afterQuote = `-- sh -c 'echo "a"; `
	for name, c := range map[string]struct {
		before, word, after, advice string
		exitCode                    int
	}{
		"program":  {"-- ", "'my app'", "", `did you mean (.*)\?`, cli.ExitUsage},
		"command":  {"--check '", "check", "' true", `did you mean (.*?)\?`, cli.ExitUsage},
		"check":    {`--check 'echo "a"; `, "./check", "' true", `write (\S+)`, cli.ExitUsage},
		"shell":    {afterQuote, "./check", "'", `write (\S+)`, cli.ExitUsage},
		"argument": {"-- cat ", "'my data.txt'", "", `write (.*)`, cli.ExitFailure},
	} {
		t.Run(name, func(t *testing.T) {
			p := newProject(t)
			for _, name := range []string{"my app", "check", "my data.txt"} {
				p.write(name, "exit 0")
			}
			line := quickApp + c.before + c.word + c.after
			if c.exitCode == cli.ExitFailure {
				line = quickApp + "--duration 1h " + c.before + c.word + c.after // waits for the failure
			}
			advised := p.find(p.paste(line, c.exitCode), c.advice)
			p.paste(quickApp+c.before+advised+c.after, cli.ExitOK)
		})
	}
}

func TestTheReplayLineOfSimRepeatsTheRun(t *testing.T) {
	p := newProject(t)
	o := simOptions{Nodes: 2, Span: 1500 * time.Millisecond, Profile: "lan"}
	const hash = `hash +(\w+)`
	want := p.find(p.paste("bin/zyre tester sim --seed 7 --nodes 2 --duration 1.5s --profile lan", cli.ExitOK), hash)
	if got := p.find(p.paste(o.replay(7), cli.ExitOK), hash); got != want {
		t.Errorf("the replay has the hash %s, want %s", got, want)
	}
}
