package apptest

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

// maxScannedScript limits the files in which AnnounceInjections searches.
const maxScannedScript = 1 << 20

// pathInLine matches the words of a shell command line that may be paths.
var pathInLine = regexp.MustCompile(`[^\s;&|()<>'"]+`)

// cwdPrefix matches a variable that may stand for the user's directory at the start of a path.
var cwdPrefix = regexp.MustCompile(`^\$\{?(PWD|` + cwdVariable + `)\}?`)

// injects reports whether text runs "tester inject DURATION KIND", as shell words or as a list of strings.
func injects(text string, kind Kind) bool {
	const gap = `[\s'",]+`
	return regexp.MustCompile(`\btester` + gap + `inject` + gap + `\S+?` + gap + string(kind) + `\b`).MatchString(text)
}

// AnnounceInjections adds to c.Inject the faults that the workload's scripts inject, if the hosts must be
// prepared for them. It finds only scripts that the command line names.
func (c *Config) AnnounceInjections() {
	for _, word := range pathInLine.FindAllString(c.Workload, -1) {
		inCwd := "./" + cwdPrefix.ReplaceAllString(word, "")
		for _, path := range []string{word, inCwd, filepath.Join(c.initialDir(), word)} {
			c.announceFrom(path)
		}
	}
}

func (c *Config) announceFrom(path string) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > maxScannedScript {
		return
	}
	text, _ := os.ReadFile(path) // A fault that is missed here is refused with advice.
	for _, kind := range []Kind{Power, Delay} {
		if injects(string(text), kind) && !slices.Contains(c.Inject, kind) {
			c.Inject = append(c.Inject, kind)
		}
	}
}
