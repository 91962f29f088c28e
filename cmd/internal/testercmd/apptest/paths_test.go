//go:build unix

package apptest

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// enterProject enters a new directory with some files.
func enterProject(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, mode := range map[string]os.FileMode{"myapp": 0o755, "app.py": 0o644, "state.db": 0o644} {
		check.NoError(t, os.WriteFile(name, nil, mode))
	}
}

func TestLocateCommand(t *testing.T) {
	enterProject(t)
	got, advice, err := locateCommand([]string{"./myapp", "python3", "-u", "app.py", "./myapp", "myapp", "state.db", "new.py", "."}, "/here")
	check.NoError(t, err)
	want := []string{"/here/myapp", "python3", "-u", "/here/app.py", "/here/myapp", "myapp", "state.db", "new.py", "."}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	if len(advice) != 1 || !strings.HasSuffix(advice[0], `write "$PWD"/state.db`) {
		t.Errorf("advice %q", advice)
	}
}

func TestOnlyProgramPathsAreMadeAbsolute(t *testing.T) {
	enterProject(t)
	for command, want := range map[string]string{
		"rm,app.py": "app.py",
		"sh,-c,python3 app.py > app.py; rm app.py; ./myapp >> ./myapp": "python3 /here/app.py > app.py; rm app.py; /here/myapp >> ./myapp",
	} {
		got, _, err := locateCommand(strings.Split(command, ","), "/here")
		if err != nil || got[len(got)-1] != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}

func TestLocateLine(t *testing.T) {
	enterProject(t)
	dir := t.TempDir()
	const line = `./myapp state.db&&python3 app.py; grep "a app.py b" log`
	if got, want := locateLine(line, "/a b", dir), `'/a b/myapp' state.db&&python3 '/a b/app.py'; grep "a app.py b" log`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	check.NoError(t, os.WriteFile(filepath.Join(dir, "myapp"), nil, 0o755))
	if got := locateLine("./myapp", "/here", dir); got != "./myapp" {
		t.Errorf("the program in the directory of the check became %s", got)
	}
}

func TestAShellReadsQuotedWords(t *testing.T) {
	words := []string{"plain", "", "a b", "it's", `"$HOME"`, "*", "~", "two\nlines", `back\slash`, "it's\x1b\r\n\xff\u200d", "=sh"}
	out, err := exec.Command("/bin/sh", "-c", "printf '<%s>' "+usertext.Lines(Quote(words...))).Output()
	if want := "<" + strings.Join(words, "><") + ">"; err != nil || string(out) != want {
		t.Errorf("got %q, %v; want %q", out, err, want)
	}
}

func TestEnvironment(t *testing.T) {
	enterProject(t)
	inherited := []string{"ZYRE_NAME=ann", "ZYRE_INTERFACE=lo", "ZYRE_CERT=state.db", "ZYRE_ALLOW=any", "XDG_CONFIG_HOME=/config"}
	got := (&exec.Cmd{Env: environmentIn(sharedEnvironment(inherited, "/here", 3), "/d/host-1")}).Environ()
	want := []string{
		"ZYRE_INSECURE=true", "ZYRE_CERT=/here/state.db", "ZYRE_ALLOW=any", "ZYRE_INTERFACE=eth0", "ZSYS_INTERFACE=eth0", "ZYRE_TESTER_HOSTS=3",
		"ZYRE_TESTER_CWD=/here", "PYTHONUNBUFFERED=1", "PWD=/d/host-1", "XDG_CONFIG_HOME=/d/host-1/.config",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHostsTrustTheirNetworkUnlessTheUserSaysOtherwise(t *testing.T) {
	for inherited, want := range map[string]string{"ZYRE_INSECURE=": "ZYRE_INSECURE=true", "ZYRE_INSECURE=0": "ZYRE_INSECURE=0"} {
		if env := (&exec.Cmd{Env: sharedEnvironment([]string{inherited}, "/here", 1)}).Environ(); !slices.Contains(env, want) {
			t.Errorf("got %q, want %s", env, want)
		}
	}
}

func TestHostsBypassAProxy(t *testing.T) {
	env := sharedEnvironment([]string{"http_proxy=http://localhost:1", "NO_PROXY=localhost"}, "/here", 2)
	if !slices.Contains(env, "no_proxy=localhost,host-1,host-2") {
		t.Errorf("got %q", env)
	}
}

func TestThePathContainsRelativeEntriesAndTheTester(t *testing.T) {
	env := sharedEnvironment([]string{"PATH=bin:/usr/bin"}, "/here", 1)
	if want := "PATH=bin:/usr/bin:/here/bin:" + toolDir; !slices.Contains(env, want) {
		t.Errorf("got %q, want %s", env, want)
	}
}

func TestEveryShellCommandFindsTheUsersPrograms(t *testing.T) {
	enterProject(t)
	program, err := filepath.Abs("myapp")
	check.NoError(t, err)
	cfg := Config{Command: []string{"sh"}, Ready: "./myapp --ready", Workload: "./myapp --workload", Check: "./myapp --check"}
	request, err := prepare(cfg, t.TempDir())
	check.NoError(t, err)
	for flag, got := range map[string]string{"--ready": request.Ready, "--workload": request.Workload, "--check": request.Check} {
		if want := Quote(program, flag); got != want {
			t.Errorf("%s runs %s, want %s", flag, got, want)
		}
	}
}
