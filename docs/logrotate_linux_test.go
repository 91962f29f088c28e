//go:build long

package docs

import (
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

var logrotateSeeds = flag.Int("logrotate-seeds", 6, "number of seeds of TestForwardFileWithLogrotate")

const (
	forwardFile = "packaging/scripts/forward-file"
	// releasedForwardFile is the script that the guide of 0.9.0 printed. Its state files must still be read.
	releasedForwardFile = "docs/testdata/forward-file-0.9.0"
)

// rotation is a configuration of logrotate.
type rotation struct {
	method, compression, olddir string // directives
	dated, extension            bool
	keep                        int
}

// generation is one file of a log, under whichever name.
type generation struct {
	lines []string
	sent  int
}

// rotatedLog is the log pump.log, and a model of what forward-file must send of it.
type rotatedLog struct {
	rotation
	t           *testing.T
	root        string
	banner      string // the first line of every file, if any
	generations []*generation
	lastRead    *generation
	history     []string
}

// TestForwardFileWithLogrotate writes and rotates a log at random. Each run must send exactly the unsent lines of the
// files that remain, in order, and fail if and only if the one that it last read is gone.
func TestForwardFileWithLogrotate(t *testing.T) {
	t.Parallel()
	needPrograms(t, "logrotate", "zcat", "xz")
	canRunReleased := exec.Command("zcat", "-f", os.DevNull).Run() == nil // not with BusyBox
	for seed := range *logrotateSeeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			l := newRotatedLog(t, rotationOf(seed, random))
			script := forwardFile
			switch {
			case l.extension && !l.dated || l.olddir == "olddir ../archive":
				// The script learns these names when it first finds a file there.
				l.write()
				l.forward(script)
				l.rotate()
				l.forward(script)
			case seed%2 == 0 && !strings.Contains(l.compression, "xz") && canRunReleased:
				script = releasedForwardFile
			default:
				l.banner = "started\n"
			}
			for round := range 4 {
				if round == 2 {
					script = forwardFile
				}
				for range random.IntN(4) {
					if random.IntN(5) > 0 {
						l.write()
					}
					l.rotate()
				}
				if random.IntN(4) > 0 {
					l.write()
				}
				l.forward(script)
			}
		})
	}
}

// rotationOf returns a configuration. The first six seeds have each directive.
func rotationOf(seed int, random *rand.Rand) rotation {
	const xz = "compress\ncompresscmd xz\ncompressext .xz\ncompressoptions -0"
	compressions := []string{"compress", "", "compress\ndelaycompress", xz}
	return rotation{
		method:      []string{"create", "copytruncate"}[seed/3%2],
		olddir:      []string{"", "olddir old", "olddir ../archive"}[seed%3],
		compression: compressions[(seed+seed/12)%4],
		dated:       seed%5%3 == 1,
		extension:   seed%7 == 3 || seed%7 == 4,
		keep:        1 + random.IntN(3),
	}
}

func newRotatedLog(t *testing.T, r rotation) *rotatedLog {
	t.Helper()
	l := &rotatedLog{rotation: r, t: t, root: t.TempDir(), generations: []*generation{{}}}
	writeFile(t, l.path("bin/zyre"), "#!/bin/sh\nexec cat >>received\n")
	writeFile(t, l.path("bin/sync"), "#!/bin/sh\n")
	writeFile(t, l.path("state/received"), "")
	writeFile(t, l.path("var/logs/pump.log"), "")
	// None of these belongs to the log.
	for _, name := range []string{
		"logs/pump-2.log", "logs/pump-2.log.1", "logs/pump2.1.log", "logs/valve.log.1", "logs/other/pump.log", "logs/other/pump.log.1",
		"logs/old/valve.log.1", "archive/pump2.log.1",
	} {
		writeFile(t, l.path("var/"+name), "a line of "+name+"\n")
	}
	return l
}

func (l *rotatedLog) path(name string) string { return filepath.Join(l.root, name) }

func (l *rotatedLog) check(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatal(err)
	}
}

// write appends a line that occurs nowhere else.
func (l *rotatedLog) write() {
	l.history = append(l.history, "write")
	g := l.generations[len(l.generations)-1]
	line := fmt.Sprintf("file %d, line %d\n", len(l.generations), len(g.lines))
	if len(g.lines) == 0 {
		line = l.banner + line
	}
	g.lines = append(g.lines, line)
	f, err := os.OpenFile(l.path("var/logs/pump.log"), os.O_WRONLY|os.O_APPEND, 0)
	l.check(err)
	_, err = f.WriteString(line)
	l.check(err)
	l.check(f.Close())
}

// rotate runs logrotate, as if a day had passed.
func (l *rotatedLog) rotate() {
	l.history = append(l.history, "rotate")
	day := time.Date(2020, 1, len(l.generations), 0, 0, 0, 0, time.UTC)
	directives := []string{l.method, l.compression, l.olddir, fmt.Sprint("rotate ", l.keep)}
	if l.dated {
		directives = append(directives, "dateext", "dateformat "+day.Format("-20060102"))
	}
	if l.extension {
		directives = append(directives, "extension .log")
	}
	writeFile(l.t, l.path("conf"), fmt.Sprintf("%q {\n%s\n}\n", l.path("var/logs/pump.log"), strings.Join(directives, "\n")))
	if out, err := exec.Command("logrotate", "--force", "--state", l.path("status"), l.path("conf")).CombinedOutput(); err != nil {
		l.t.Fatalf("logrotate with %q: %v\n%s", directives, err, out)
	}
	paths := l.files()
	if path, ok := paths[l.generations[len(l.generations)-1]]; ok {
		l.check(os.Chtimes(path, day, day)) // Otherwise, two copies could have the same time.
	}
	// logrotate does not recognize the earlier dates, since they are not patterns.
	if expired := len(l.generations) - 1 - l.keep; l.dated && expired >= 0 && paths[l.generations[expired]] != "" {
		l.check(os.Remove(paths[l.generations[expired]]))
	}
	l.generations = append(l.generations, &generation{})
}

// files returns the path of each generation that has lines and still exists.
func (l *rotatedLog) files() map[*generation]string {
	paths := map[*generation]string{}
	l.check(filepath.WalkDir(l.path("var"), func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		var text []byte
		if program := map[string]string{".gz": "gzip", ".xz": "xz"}[filepath.Ext(path)]; program != "" {
			text, err = exec.Command(program, "-dc", path).Output()
		} else {
			text, err = os.ReadFile(path)
		}
		for _, g := range l.generations {
			if len(text) > 0 && string(text) == strings.Join(g.lines, "") {
				paths[g] = path
			}
		}
		return err
	}))
	return paths
}

// forward runs a script, and compares what it does with the model.
func (l *rotatedLog) forward(script string) {
	l.history = append(l.history, filepath.Base(script))
	log := l.path("var/logs/pump.log")
	paths := l.files()
	isGone := script == forwardFile && l.lastRead != nil && paths[l.lastRead] == ""
	if isGone {
		l.lastRead = nil
	}
	var want []string
	for _, g := range l.generations {
		if paths[g] == "" || script == releasedForwardFile && !strings.HasPrefix(paths[g], log) {
			continue
		}
		want = append(want, g.lines[g.sent:]...)
		g.sent = len(g.lines)
		l.lastRead = g
	}
	writeFile(l.t, l.path("state/received"), "")
	out, ok := runScript(l.t, l.path("bin"), l.path("state"), nil, absolute(l.t, script), log)
	got, err := os.ReadFile(l.path("state/received"))
	l.check(err)
	if string(got) != strings.Join(want, "") || ok == isGone || strings.Contains(out, "is gone") != isGone {
		l.t.Fatalf("%+v, after %v:\nsent %q, succeeded: %t\nwant %q, succeeded: %t\n%s", l.rotation, l.history, got, ok, want, !isGone, out)
	}
}
