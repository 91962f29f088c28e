package apptest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// scriptEndings mark the files that interpreters run.
var scriptEndings = []string{".py", ".js", ".mjs", ".cjs", ".ts", ".sh", ".bash", ".rb", ".pl", ".php", ".lua", ".jar"}

var (
	plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
	shellWord = regexp.MustCompile(`[^\s;&|()]+`)
)

// Quote returns words as a line for a POSIX shell.
func Quote(words ...string) string {
	var quoted []string
	for _, word := range words {
		if !plainWord.MatchString(word) {
			word = "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
		}
		quoted = append(quoted, word)
	}
	return strings.Join(quoted, " ")
}

// isProgram reports whether word is the relative path of a script, or of an executable file
// with a slash. Other files don't count, because all hosts would write to the same one.
func isProgram(word string) bool {
	info, err := os.Stat(word)
	if err != nil || filepath.IsAbs(word) || !info.Mode().IsRegular() {
		return false
	}
	isExecutable := info.Mode()&0o111 != 0 && strings.Contains(word, "/")
	return isExecutable || slices.Contains(scriptEndings, filepath.Ext(word))
}

// locateCommand returns a command that finds the programs of the folder here from any other
// folder. It also returns advice for each other argument that names a file here.
func locateCommand(command []string, here string) (located, advice []string, err error) {
	program, err := exec.LookPath(command[0])
	if err != nil {
		return nil, nil, err
	}
	if !filepath.IsAbs(program) {
		program = filepath.Join(here, program)
	}
	located = []string{program}
	for _, arg := range command[1:] {
		_, missing := os.Stat(arg)
		looksRelative := !filepath.IsAbs(arg) && strings.ContainsAny(arg, "./") && strings.Trim(arg, "./") != ""
		switch {
		case isProgram(arg):
			arg = filepath.Join(here, arg)
		case missing == nil && looksRelative:
			advice = append(advice, fmt.Sprintf(`each host looks for %s in its own folder; for yours, write "$PWD"/%[1]s`, Quote(arg)))
		}
		located = append(located, arg)
	}
	return located, advice, nil
}

// locateCheck returns a line for a shell in dir that finds the programs of the folder here,
// unless dir has them too. It leaves all from the first quote on unchanged.
func locateCheck(line, here, dir string) string {
	end := strings.IndexAny(line, `'"\`)
	if end < 0 {
		end = len(line)
	}
	located := shellWord.ReplaceAllStringFunc(line[:end], func(word string) string {
		if _, missing := os.Stat(filepath.Join(dir, word)); missing != nil && isProgram(word) {
			return Quote(filepath.Join(here, word))
		}
		return word
	})
	return located + line[end:]
}
