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
	// shellToken matches a word, or an operator that ends a command.
	shellToken  = regexp.MustCompile(`[^\s;&|()]+|[;&|()\n]`)
	shell       = regexp.MustCompile(`(^|/)(ba|da|k|z)?sh$`)
	interpreter = regexp.MustCompile(shell.String() + `|^\.$|(^|/)(source|python|pypy|pytest|uv|node|nodejs|deno|bun|tsx|ts-node|ruby|perl|php|lua|luajit|java)[\d.]*$`)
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

// isProgram reports whether word is the relative path of an executable file with a slash, or of
// a script after its interpreter. Other files don't count, because the test would change those of
// the user. before has the earlier words of the same command.
func isProgram(word string, before []string) bool {
	info, err := os.Stat(word)
	isRedirection := len(before) > 0 && strings.HasSuffix(before[len(before)-1], ">")
	if err != nil || filepath.IsAbs(word) || !info.Mode().IsRegular() || isRedirection {
		return false
	}
	isExecutable := info.Mode()&0o111 != 0 && strings.Contains(word, "/")
	return isExecutable || slices.Contains(scriptEndings, filepath.Ext(word)) && slices.ContainsFunc(before, interpreter.MatchString)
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
	for i, arg := range command[1:] {
		before := command[:i+1]
		_, missing := os.Stat(arg)
		looksRelative := !filepath.IsAbs(arg) && strings.ContainsAny(arg, "./") && strings.Trim(arg, "./") != ""
		switch {
		case i > 0 && before[i] == "-c" && shell.MatchString(before[i-1]):
			arg = locateLine(arg, here, "")
		case isProgram(arg, before):
			arg = filepath.Join(here, arg)
		case missing == nil && looksRelative:
			advice = append(advice, fmt.Sprintf(`each host looks for %s in its own folder; for yours, write "$PWD"/%[1]s`, Quote(arg)))
		}
		located = append(located, arg)
	}
	return located, advice, nil
}

// locateLine returns a line for a shell that finds the programs of the folder here, unless it
// runs in a folder dir that has them too. It leaves all from the first quote on unchanged.
func locateLine(line, here, dir string) string {
	end := strings.IndexAny(line, `'"\`)
	if end < 0 {
		end = len(line)
	}
	var before []string
	located := shellToken.ReplaceAllStringFunc(line[:end], func(token string) string {
		if strings.ContainsAny(token, ";&|()\n") {
			before = nil
			return token
		}
		_, missing := os.Stat(filepath.Join(dir, token))
		if (dir == "" || missing != nil) && isProgram(token, before) {
			token = Quote(filepath.Join(here, token))
		}
		before = append(before, token)
		return token
	})
	return located + line[end:]
}
