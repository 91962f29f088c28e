//go:build long && linux

package strangers

import (
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const (
	// rowTimeout limits the wait for what a row states. Only a failing row waits that long.
	rowTimeout    = time.Minute
	roundInterval = 200 * time.Millisecond
	// extraRounds is how often the stranger tries for more, once it has all that a daemon's row states.
	extraRounds = 4
	// maxRuns is how often a task may run. On a busy machine, its default --wait can expire too early.
	maxRuns = 5
)

// hello is the beginning of the message with which a node greets a peer (RFC 36, "The HELLO Command").
const hello = "\xAA\xA1\x01\x02\x00\x01"

// mine returns the marker of something that belongs to the user. The word is one of row.sees.
func mine(word string) string { return "MINE" + word + "X" }

// theirs returns what the stranger sends by the means that a word of row.may names. It is also a script, which
// leaves a trace if the user's host executes it.
func theirs(word string) []byte { return []byte(`: THEIRS` + word + `X; touch "$HOME/executed"`) }

var (
	mineMarker   = regexp.MustCompile(`MINE([a-z]+)X`)
	theirsMarker = regexp.MustCompile(`THEIRS([a-z-]+)X`)
)

// userFiles are in the user's home directory before each row.
var userFiles = map[string]string{
	"src/file": mine("file"),
	"src/.env": mine("hidden"),
	"private":  mine("outside"),
	"in/own":   mine("own"),
	// Like make, the handler runs a script that it finds in a job's tree.
	"handler": `cat >>"$HOME/heard-by-handler"; [ ! -e build ] || sh build; echo ` + mine("output"),
}

// A scene is one run of a row.
type scene struct {
	*row
	user     *host
	stranger *stranger
	tap      *tap
	runs     []*process // of the command
}

func (r *row) play(t *testing.T) {
	user, other := newLAN(t)
	if r.needs != "" && user.start(r.needs, "").wait() != 0 {
		t.Skip("needs " + r.needs)
	}
	s := &scene{row: r, user: user, stranger: startStranger(other)}
	s.plant()
	user.must(r.prepare)
	s.tap = newTap(t)
	for _, script := range r.beside {
		user.start(script, "")
	}
	if r.offers != "" {
		other.start(r.offers, "")
	}
	deadline := time.Now().Add(rowTimeout)
	if r.daemon {
		s.runDaemon(deadline)
	} else {
		s.runTask(deadline)
	}
	if !s.isReady() {
		t.Errorf("the command has not printed %q", r.prints)
	}
	may, sees := s.observe()
	check.Equal(t, "the stranger may", may, words(r.may))
	check.Equal(t, "the stranger sees", sees, words(r.sees))
	check.Equal(t, "the host sends packets", len(s.tap.recorded()) > 0, !r.offline)
}

// plant writes the user's files. The directory src also has a secret key, and a link that leads outside.
func (s *scene) plant() {
	t := s.user.t
	for name, text := range userFiles {
		hosttest.WriteFile(t, filepath.Join(s.user.home, name), text)
	}
	hosttest.Symlink(t, "../private", filepath.Join(s.user.home, "src/link"))
	cert := filepath.Join(s.user.home, "src/cert")
	check.NoError(t, check.Must(curve.Generate()).Save(cert))
	hosttest.WriteFile(t, cert+"_secret", string(check.Must(os.ReadFile(cert+"_secret")))+"# "+mine("key")+"\n")
}

func (s *scene) start() *process {
	script := "export TEXT=" + mine("text") + " TOKEN=" + mine("variable") + " " + s.env + "\nexec zyre " + s.run
	s.runs = append(s.runs, s.user.start(script, s.input))
	return s.runs[len(s.runs)-1]
}

// runTask runs the command to its end.
func (s *scene) runTask(deadline time.Time) {
	for {
		p := s.start()
		for !clock.IsClosed(p.exited) {
			if time.Now().After(deadline) {
				s.user.t.Fatal("the command is still running")
			}
			s.round(p)
		}
		if p.wait() == s.code && s.isComplete() || len(s.runs) == maxRuns {
			check.Equal(s.user.t, "exit code", p.wait(), s.code)
			return
		}
	}
}

// runDaemon runs the command until the stranger has had its chance.
func (s *scene) runDaemon(deadline time.Time) {
	p := s.start()
	for extra := 0; extra < extraRounds && time.Now().Before(deadline); {
		if clock.IsClosed(p.exited) {
			s.user.t.Fatalf("the command has exited with %d", p.wait())
		}
		if s.isComplete() {
			extra++
		}
		s.round(p)
	}
	s.try() // only once if it should fail, because it then waits for a timeout
	p.cmd.Process.Signal(syscall.SIGTERM)
	p.stdin.Close() // helper processes ignore signals
	p.wait()
}

// round gives the stranger one turn, and then pauses unless the command has exited.
func (s *scene) round(p *process) {
	if s.isReady() {
		s.stranger.round()
		if slices.Contains(words(s.may), "use") {
			s.try()
		}
	}
	select {
	case <-p.exited:
	case <-time.After(roundInterval):
	}
}

// try runs the stranger's script, unless that has already succeeded.
func (s *scene) try() {
	if _, hasUsed := s.stranger.achieved.Load("use"); s.tries != "" && !hasUsed {
		s.stranger.note("use", s.stranger.start(s.tries, "").wait() == 0)
	}
}

func (s *scene) isReady() bool {
	return regexp.MustCompile(s.prints).MatchString(s.runs[len(s.runs)-1].output.String())
}

// isComplete reports whether everything that the row states has happened.
func (s *scene) isComplete() bool {
	may, sees := s.observe()
	isAbsent := func(word string) bool { return !slices.Contains(may, word) && !slices.Contains(sees, word) }
	hasSent := len(s.tap.recorded()) > 0
	return s.isReady() && (s.offline || hasSent) && !slices.ContainsFunc(words(s.may+" "+s.sees), isAbsent)
}

// observe returns what the stranger has done and seen so far, in the words of a row.
func (s *scene) observe() (may, sees []string) {
	packets := string(s.tap.recorded())
	if strings.Contains(packets, hello) {
		may = append(may, "join")
	}
	for word := range s.stranger.achieved.Range {
		may = append(may, word.(string))
	}
	for _, p := range s.runs {
		may = append(may, marked(theirsMarker, p.output.String())...)
	}
	files := readFiles(s.user.home)
	for name, text := range files {
		found := marked(theirsMarker, text)
		may = append(may, found...)
		switch {
		case name == "executed":
			may = append(may, "EXECUTE")
		case name == "heard-by-handler":
			may = append(may, "trigger")
		case filepath.Base(name) == ".hook":
			may = append(may, "PLANT")
		case len(found) > 0 && name != "heard":
			may = append(may, "store")
		}
	}
	for name, text := range userFiles {
		switch {
		case !slices.Contains(slices.Collect(maps.Values(files)), text):
			may = append(may, "DESTROY")
		case files[name] != text:
			may = append(may, "displace")
		}
	}
	// Files can be compressed on the wire.
	received := slices.Collect(maps.Values(readFiles(s.stranger.home)))
	sees = marked(mineMarker, packets+strings.Join(received, "\n"))
	return words(strings.Join(may, " ")), words(strings.Join(sees, " "))
}

// readFiles returns the content of the regular files below dir, which may be changing.
func readFiles(dir string) map[string]string {
	files := map[string]string{}
	fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			text, _ := os.ReadFile(filepath.Join(dir, name))
			files[name] = string(text)
		}
		return nil
	})
	return files
}

// marked returns the words of the markers in text.
func marked(marker *regexp.Regexp, text string) (found []string) {
	for _, match := range marker.FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

// words returns the distinct words of text, sorted.
func words(text string) []string { return slices.Compact(slices.Sorted(strings.FieldsSeq(text))) }
