package apptest

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// shellPath runs the workload and the check.
const shellPath = "/bin/sh"

// opaqueWord replaces text whose value only the shell knows.
const opaqueWord = "$$"

var (
	inHostDirectory = regexp.MustCompile(`(^|/)host-\d+/`)
	// opaqueText matches quoted text, escapes, simple expansions, comments and operators such as >&.
	opaqueText = regexp.MustCompile(`(?s)'[^']*'|"(\\.|[^"\\(` + "`" + `])*"|\\.|\$#|\$\(\([^()]*\)\)|\$\([^()'"]*\)|\$\{[^{}]*\}|[<>][&|]|\B#[^\n]*`)
	// complexSyntax matches the syntax at which simpleCommands stops.
	complexSyntax = regexp.MustCompile(`[("` + "`" + `]|<<|\|\||\bPATH=`)
	// commandPrefix matches the keywords, wrappers and assignments that may precede a command's name.
	commandPrefix = regexp.MustCompile(`^(while|until|do|!|\{|exec|env|nohup|timeout|[\d.]+[smh]?|\w+=.*)$`)
	// dynamicCommands make it impossible to tell which later commands run, or where they are found.
	dynamicCommands = []string{"if", "case", "cd", "pushd", ".", "source", "eval", "alias", "function", "command", "type", "which", "[["}
)

// CheckCommands returns an error if the program, Ready, the workload or the check cannot start, so that
// a typo does not waste a whole run. It runs none of them.
func (c *Config) CheckCommands() error {
	const advice = "(if the test creates it, quote its name inside a shell command)"
	if err := c.checkPlan(); err != nil {
		return err
	}
	if err := checkExecutable(c.Command[0]); err != nil {
		return err
	}
	cwd, err := os.Getwd()
	if err != nil {
		return err
	}
	if err := c.checkProgram(cwd); err != nil {
		return fmt.Errorf("%w %s", err, advice)
	}
	earlier := strings.Join(c.Command, " ")
	for _, command := range []struct{ flag, line string }{{readyName, c.Ready}, {workloadName, c.Workload}, {checkName, c.Check}} {
		if err := checkSyntax(command.line); err != nil {
			return fmt.Errorf("--%s: %w", command.flag, err)
		}
		search := fileSearch{dir: c.initialDir(), cwd: cwd, earlier: earlier}
		if err := search.checkLine(command.line); err != nil {
			return fmt.Errorf("--%s: %w %s", command.flag, err, advice)
		}
		earlier += " " + command.line
	}
	return nil
}

// checkProgram checks the script or the shell command line that the program runs, if any.
func (c *Config) checkProgram(cwd string) error {
	search := fileSearch{cwd: cwd}
	if dir := c.initialDir(); dir != "" {
		search.dir = filepath.Join(dir, HostName(1))
	}
	if len(c.Command) > 2 && shell.MatchString(c.Command[0]) && c.Command[1] == "-c" {
		search.shell = c.Command[0]
		return search.checkLine(c.Command[2])
	}
	return search.checkScript(c.Command)
}

// A fileSearch finds the programs and scripts of a command before the test starts.
type fileSearch struct {
	dir     string // contains the files that the command's working directory starts with, or is ""
	cwd     string // the user's working directory, or "" if the command cannot find files there
	earlier string // the text of the commands that may create files for this one
	shell   string // the shell that runs the command, or "" for shellPath
}

// checkSyntax has the shell parse a command line without running it.
func checkSyntax(line string) error {
	if line == "" {
		return nil
	}
	if out, err := exec.Command(shellPath, "-n", "-c", line).CombinedOutput(); err != nil {
		return fmt.Errorf("invalid shell command: %s (%w)", bytes.TrimSpace(out), err)
	}
	return nil
}

// checkLine checks the commands of a shell command line.
func (s fileSearch) checkLine(line string) error {
	if err := s.checkCommands(line); err != nil {
		return err
	}
	// The paths that locateLine leaves relative do not refer to the user's directory.
	located := locateLine(line, s.cwd, s.dir)
	s.cwd = ""
	return s.checkCommands(located)
}

func (s fileSearch) checkCommands(line string) error {
	for _, words := range simpleCommands(line) {
		if err := s.checkCommand(words); err != nil {
			return err
		}
		s.earlier += " " + strings.Join(words, " ")
	}
	return nil
}

// simpleCommands returns the words of the commands in line. It is not a full parser: it stops at the
// first construct after which a missing command might be harmless.
func simpleCommands(line string) [][]string {
	const terminators = ";&|\n"
	line = opaqueText.ReplaceAllLiteralString(line, opaqueWord)
	line = strings.ReplaceAll(line, "|| exit", "; exit") // This is not a fallback for a missing command.
	if at := complexSyntax.FindStringIndex(line); at != nil {
		line = line[:strings.LastIndexAny(line[:at[0]], ";\n")+1]
	}
	var commands [][]string
	for text := range strings.FieldsFuncSeq(line, func(r rune) bool { return strings.ContainsRune(terminators, r) }) {
		words := strings.Fields(text)
		for len(words) > 0 && commandPrefix.MatchString(words[0]) {
			words = words[1:]
		}
		if len(words) == 0 {
			continue
		}
		if slices.Contains(dynamicCommands, words[0]) {
			break
		}
		commands = append(commands, words)
	}
	return commands
}

// checkCommand checks the executable of a command, and the script if that is an interpreter.
func (s fileSearch) checkCommand(words []string) error {
	name := words[0]
	switch {
	case !plainWord.MatchString(name) || strings.HasPrefix(name, "-") || name == toolName:
		return nil
	case strings.Contains(name, "/"):
		if err := s.checkFile(name, checkExecutable); err != nil {
			return err
		}
	case exec.Command(cmp.Or(s.shell, shellPath), "-c", `command -v "$0"`, name).Run() != nil: // The shell also knows its builtins.
		if _, err := os.Stat(name); err == nil {
			return fmt.Errorf("command %q not found in $PATH; did you mean ./%[1]s?", name)
		}
		return fmt.Errorf("command %q not found: install it, or use its full path", name)
	}
	return s.checkScript(words)
}

// checkScript checks that the script exists, if a command is an interpreter followed by one.
func (s fileSearch) checkScript(words []string) error {
	if len(words) < 2 || !interpreter.MatchString(words[0]) {
		return nil
	}
	script := words[1]
	isScript := plainWord.MatchString(script) && script[0] != '-' && slices.Contains(scriptExtensions, filepath.Ext(script))
	if !isScript {
		return nil
	}
	return s.checkFile(script, func(string) error { return nil })
}

// checkFile finds a file in s.dir or s.cwd, and passes it to check. It accepts any file
// that the test may still create or change.
func (s fileSearch) checkFile(path string, check func(path string) error) error {
	mentioned := regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(filepath.Base(path)) + `($|[^\w.-])`)
	if inHostDirectory.MatchString(path) || mentioned.MatchString(s.earlier) {
		return nil
	}
	var candidates []string
	if s.dir != "" && !filepath.IsAbs(path) {
		candidates = append(candidates, s.dir+"/"+path)
	}
	if s.cwd != "" || filepath.IsAbs(path) {
		candidates = append(candidates, path)
	}
	for _, candidate := range candidates {
		if _, err := os.Stat(candidate); err == nil {
			return check(candidate)
		}
	}
	if s.cwd == "" {
		return fmt.Errorf(`file %q not found: after a quotation mark or backslash, a relative path does not refer to your directory; `+
			`enclose the shell command in single quotes, and write "$%s"/%s`, path, cwdVariable, filepath.Clean(path))
	}
	return fmt.Errorf("file %q not found: check its path", path)
}

// checkExecutable checks that a file is executable, and that the interpreter in its #! line exists.
func checkExecutable(name string) error {
	path, err := exec.LookPath(name)
	if err != nil {
		return fmt.Errorf("cannot execute %q: %w; a script needs chmod +x", filepath.Clean(name), errors.Unwrap(err))
	}
	shebang, isScript := strings.CutPrefix(firstLine(path), "#!")
	words := strings.Fields(shebang)
	if !isScript || len(words) == 0 {
		return nil
	}
	needed := words[0]
	if len(words) == 2 && filepath.Base(needed) == "env" && words[1][0] != '-' {
		needed = words[1]
	}
	if strings.HasSuffix(shebang, needed+"\r") {
		return fmt.Errorf("cannot execute %q: it has Windows line endings; convert them to LF", filepath.Clean(name))
	}
	if _, err := exec.LookPath(needed); err != nil {
		return fmt.Errorf("cannot execute %q: its interpreter %q is not installed", filepath.Clean(name), needed)
	}
	return nil
}

// firstLine returns as much of a file's first line as the kernel reads, or "" if it is unreadable.
func firstLine(path string) string {
	const maxShebang = 256
	start, _ := disk.ReadHead(path, maxShebang)
	line, _, _ := strings.Cut(string(start), "\n")
	return line
}
