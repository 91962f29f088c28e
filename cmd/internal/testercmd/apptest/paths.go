package apptest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
)

// scriptExtensions identifies the files that interpreters run.
var scriptExtensions = []string{".py", ".js", ".mjs", ".cjs", ".ts", ".sh", ".bash", ".rb", ".pl", ".php", ".lua", ".jar"}

var (
	plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
	// shellToken matches a word, or an operator that ends a command.
	shellToken  = regexp.MustCompile(`[^\s;&|()]+|[;&|()\n]`)
	shell       = regexp.MustCompile(`(^|/)(ba|da|k|z)?sh$`)
	interpreter = regexp.MustCompile(shell.String() + `|^\.$|(^|/)(source|python|pypy|pytest|uv|node|nodejs|deno|bun|tsx|ts-node|ruby|perl|php|lua|luajit|java)[\d.]*$`)
)

// Quote joins words into a command line for a POSIX shell. It spells out invisible characters, except
// for line breaks and tabs, so that the line can be displayed and pasted.
func Quote(words ...string) string {
	var quoted []string
	for _, word := range words {
		if !plainWord.MatchString(word) || word[0] == '=' { // zsh expands a leading equals sign.
			word = "'" + quoteCharacters(word) + "'"
		}
		quoted = append(quoted, word)
	}
	return strings.Join(quoted, " ")
}

// quoteCharacters returns word as it must appear between single quotes.
func quoteCharacters(word string) string {
	var text strings.Builder
	for character := range strings.SplitSeq(word, "") {
		switch {
		case character == "'":
			text.WriteString(`'\''`)
		case usertext.Lines(character) == character:
			text.WriteString(character)
		default:
			for _, b := range []byte(character) {
				fmt.Fprintf(&text, `'"$(printf '\%03o')"'`, b)
			}
		}
	}
	return text.String()
}

// isProgram reports whether word is a relative path to something that the command runs: an executable
// whose path contains a slash, or a script that follows its interpreter. Other paths are not
// rewritten, because the hosts would then modify the user's files. before holds the preceding words of
// the same command.
func isProgram(word string, before []string) bool {
	info, err := os.Stat(word)
	isRedirection := len(before) > 0 && strings.HasSuffix(before[len(before)-1], ">")
	if err != nil || filepath.IsAbs(word) || !info.Mode().IsRegular() || isRedirection {
		return false
	}
	isExecutable := info.Mode()&0o111 != 0 && strings.Contains(word, "/")
	isScript := slices.Contains(scriptExtensions, filepath.Ext(word)) && slices.ContainsFunc(before, interpreter.MatchString)
	return isExecutable || isScript
}

// locateCommand makes the program paths in a command absolute, because each host runs in its own
// directory. It also returns a hint for every other argument that names a file in cwd.
func locateCommand(command []string, cwd string) (located, advice []string, err error) {
	program, err := exec.LookPath(command[0])
	if err != nil {
		return nil, nil, err
	}
	if !filepath.IsAbs(program) {
		program = filepath.Join(cwd, program)
	}
	located = []string{program}
	for i, arg := range command[1:] {
		before := command[:i+1]
		_, statErr := os.Stat(arg)
		looksRelative := !filepath.IsAbs(arg) && strings.ContainsAny(arg, "./") && strings.Trim(arg, "./") != ""
		switch {
		case i > 0 && before[i] == "-c" && shell.MatchString(before[i-1]):
			arg = locateLine(arg, cwd, "")
		case isProgram(arg, before):
			arg = filepath.Join(cwd, arg)
		case statErr == nil && looksRelative:
			advice = append(advice, fmt.Sprintf(`each host looks for %s in its own directory; to use your copy, write "$PWD"/%[1]s`, Quote(arg)))
		}
		located = append(located, arg)
	}
	return located, advice, nil
}

// locateLine is like locateCommand for a shell command line. It keeps paths that also exist in dir,
// where the line will run. It does not parse quotes, so it leaves everything from the first quote on
// unchanged.
func locateLine(line, cwd, dir string) string {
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
		_, statErr := os.Stat(filepath.Join(dir, token))
		existsInDir := dir != "" && statErr == nil
		if !existsInDir && isProgram(token, before) {
			token = Quote(filepath.Join(cwd, token))
		}
		before = append(before, token)
		return token
	})
	return located + line[end:]
}
