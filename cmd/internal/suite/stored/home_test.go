//go:build long && linux

package stored

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const (
	// workLimit limits every wait for something that is bound to happen.
	workLimit = 2 * time.Minute
	// nobody is the user and group of the program if root runs the tests, because root ignores permissions.
	nobody = 65534
)

// A home is the directory of a user, with a mesh of its own.
type home struct {
	t      *testing.T
	dir    string
	env    []string
	values map[string]string // see session.remember
}

// newHome creates a directory below base. All have paths of the same length.
func newHome(t *testing.T, base string) *home {
	h := &home{t: t, dir: filepath.Join(base, fmt.Sprintf("home%05d", homes.Add(1))), values: map[string]string{}}
	hosttest.Mkdir(t, h.dir, 0o755)
	h.giveToUser(h.dir)
	h.values["ZYRE_PORT"] = fmt.Sprint(hosttest.FreePort(t))
	h.values["PORT"] = fmt.Sprint(hosttest.FreePort(t))
	h.env = append(os.Environ(), hosttest.HomeEnv(h.dir)...)
	h.env = append(h.env, "PATH="+base+":"+os.Getenv("PATH")+":/usr/sbin", "TMPDIR="+filepath.Join(base, "tmp"), "BROWSER=true")
	return h
}

func (h *home) path(name string) string { return filepath.Join(h.dir, name) }

func (h *home) giveToUser(path string) {
	if os.Geteuid() == 0 {
		check.NoError(h.t, os.Lchown(path, nobody, nobody))
	}
}

// copyFrom copies the files and values of a fixture, and replaces its directory's path in them.
func (h *home) copyFrom(fixture *home) {
	for name, value := range fixture.values {
		if h.values[name] == "" {
			h.values[name] = value
		}
	}
	err := fs.WalkDir(os.DirFS(fixture.dir), ".", func(name string, entry fs.DirEntry, err error) error {
		check.NoError(h.t, err)
		info, err := entry.Info()
		check.NoError(h.t, err)
		if info.IsDir() {
			hosttest.Mkdir(h.t, h.path(name), info.Mode().Perm())
		} else {
			content := bytes.ReplaceAll(h.read(fixture.path(name)), []byte(fixture.dir), []byte(h.dir))
			check.NoError(h.t, os.WriteFile(h.path(name), content, info.Mode().Perm()))
		}
		h.giveToUser(h.path(name))
		return os.Chtimes(h.path(name), info.ModTime(), info.ModTime())
	})
	check.NoError(h.t, err)
}

func (h *home) read(path string) []byte {
	h.t.Helper()
	content, err := os.ReadFile(path)
	check.NoError(h.t, err)
	return content
}

// edit replaces the matches of a pattern in a file, which must have one.
func (h *home) edit(path, pattern, replacement string) {
	h.t.Helper()
	content := h.read(path)
	if !regexp.MustCompile(pattern).Match(content) {
		h.t.Fatalf("%s does not match %q:\n%.300s", path, pattern, content)
	}
	check.NoError(h.t, os.WriteFile(path, regexp.MustCompile(pattern).ReplaceAll(content, []byte(replacement)), 0o600))
}

// find returns the path of the only file that matches a pattern.
func (h *home) find(pattern string) string {
	h.t.Helper()
	found, err := filepath.Glob(h.path(pattern))
	if len(found) != 1 {
		h.t.Fatalf("%s matches %q, want one file: %v", pattern, found, err)
	}
	return found[0]
}

// A session is a sequence of shell commands in a home. After one has failed, the others do nothing.
type session struct {
	*home
	user      *syscall.Credential // nil for the user of the test
	output    hosttest.Buffer     // both streams of all commands
	failure   string              // the first command that has failed, with its exit status
	running   []*process
	isFixture bool // it has prepared the scene, so its output does not explain a failed cell
}

// A process is a started command.
type process struct {
	*exec.Cmd
	script string
	exited chan struct{}
}

// asUser runs a session as the owner of the home.
func (h *home) asUser(steps func(*session)) *session {
	if os.Geteuid() == 0 {
		return h.as(&syscall.Credential{Uid: nobody, Gid: nobody}, steps)
	}
	return h.as(nil, steps)
}

func (h *home) as(user *syscall.Credential, steps func(*session)) *session {
	s := &session{home: h, user: user}
	h.t.Cleanup(func() {
		if h.t.Failed() && !s.isFixture {
			h.t.Logf("a session printed:\n%s%s", shorten(s.output.String()), s.failure)
		}
	})
	defer s.stop()
	steps(s)
	return s
}

// shorten omits the middle of a long output.
func shorten(text string) string {
	const half = 1500
	if len(text) <= 2*half {
		return text
	}
	return text[:half] + "\n[…]\n" + text[len(text)-half:]
}

func (s *session) launch(script string) *process {
	p := &process{Cmd: exec.Command("sh", "-c", script), script: script, exited: make(chan struct{})}
	p.Dir, p.Env, p.Stdout, p.Stderr = s.dir, slices.Clone(s.env), &s.output, &s.output
	for name, value := range s.values {
		p.Env = append(p.Env, name+"="+value)
	}
	p.SysProcAttr = &syscall.SysProcAttr{Credential: s.user, Setsid: true}
	check.NoError(s.t, p.Start())
	go func() {
		defer close(p.exited)
		p.Wait()
	}()
	return p
}

// finish waits for a process, and notes its failure.
func (s *session) finish(p *process) {
	select {
	case <-p.exited:
	case <-time.After(workLimit):
		s.t.Errorf("%s is still running after %v", p.script, workLimit)
		p.kill()
	}
	if !p.ProcessState.Success() && s.failure == "" {
		s.failure = p.script + ": " + p.ProcessState.String()
	}
}

// run runs a script to its end, or until a background command fails.
func (s *session) run(script string) {
	if s.failure != "" {
		return
	}
	p := s.launch(script)
	defer s.finish(p)
	defer p.kill()
	s.await(script, p.hasExited)
}

// start starts zyre in the background, and waits until its node runs.
func (s *session) start(args string) { s.startUntil(args, "READY") }

// startUntil starts zyre in the background, and waits for new output that matches a pattern.
func (s *session) startUntil(args, pattern string) {
	if s.failure != "" {
		return
	}
	old := len(s.output.String())
	s.running = append(s.running, s.launch("exec zyre "+args))
	matches := regexp.MustCompile(pattern).MatchString
	s.await(pattern, func() bool { return matches(s.output.String()[old:]) })
}

// awaitFile waits until a file in the home contains a text.
func (s *session) awaitFile(name, text string) {
	s.await(text+" in "+name, func() bool {
		content, _ := os.ReadFile(s.path(name))
		return strings.Contains(string(content), text)
	})
}

// await polls a condition until it holds, or a background command has exited.
func (s *session) await(what string, holds func() bool) {
	deadline := time.After(workLimit)
	for s.failure == "" {
		gone := slices.IndexFunc(s.running, (*process).hasExited)
		if holds() {
			return
		}
		if gone >= 0 {
			s.failure = s.running[gone].script + ": exited early with " + s.running[gone].ProcessState.String()
			return
		}
		select {
		case <-time.After(10 * time.Millisecond):
		case <-deadline:
			s.t.Fatalf("still waiting for %s after %v", what, workLimit)
		}
	}
}

func (p *process) hasExited() bool {
	select {
	case <-p.exited:
		return true
	default:
		return false
	}
}

// kill ends a process and its children, unless it has exited.
func (p *process) kill() {
	if !p.hasExited() {
		syscall.Kill(-p.Process.Pid, syscall.SIGKILL)
		<-p.exited
	}
}

// stop ends the background commands, the last one first.
func (s *session) stop() {
	for len(s.running) > 0 {
		s.stopLast()
	}
}

func (s *session) stopLast() {
	if n := len(s.running) - 1; n >= 0 {
		p := s.running[n]
		s.running = s.running[:n]
		p.Process.Signal(syscall.SIGTERM)
		s.finish(p)
	}
}

// interrupt is like stopLast, for a command that reports with its exit code that its work is unfinished.
// Only an error message counts as a failure.
func (s *session) interrupt() {
	if s.failure == "" {
		s.stopLast()
		if !s.shows("(?m)^zyre: cannot") {
			s.failure = ""
		}
	}
}

// remember stores the value of a JSON field in the latest line that has it and the type. Scripts and patterns
// can use it as $NAME.
func (s *session) remember(name, kind, field string) {
	for line := range strings.Lines(s.output.String()) {
		var object map[string]any
		if json.Unmarshal([]byte(line), &object) == nil && object[field] != nil && (kind == "" || object["type"] == kind) {
			s.values[name] = fmt.Sprint(object[field])
		}
	}
	if s.values[name] == "" && s.failure == "" {
		s.failure = "no output has the field " + field
	}
}

// shows reports whether the output matches a pattern.
func (s *session) shows(pattern string) bool {
	pattern = os.Expand(pattern, func(name string) string {
		if s.values[name] == "" {
			s.t.Fatalf("the scene has not remembered %s", name)
		}
		return regexp.QuoteMeta(s.values[name])
	})
	return regexp.MustCompile(pattern).MatchString(unescape(s.output.String()))
}

// unescape undoes the escapes that JSON output can have in a key.
var unescape = strings.NewReplacer(`\u003c`, "<", `\u003e`, ">", `\u0026`, "&").Replace
