package apptest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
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
	// commandPrefix matches the keywords and assignments that may precede a command's name.
	commandPrefix = regexp.MustCompile(`^(while|until|do|!|\{|exec|\w+=.*)$`)
	// dynamicCommands make it impossible to tell which later commands run, or where they are found.
	dynamicCommands = []string{"if", "case", "cd", "pushd", ".", "source", "eval", "alias", "function", "command", "type", "which", "[["}
)

// ErrCheckMayFail matches the error of CheckCommands if the only problem is a command in the check that
// cannot run yet. The programs or the workload may still create it, so the test must start anyway.
var ErrCheckMayFail = errors.New("starting anyway, in case the test provides it")

// CheckCommands returns an error if the program, the workload or the check cannot start, so that a typo
// does not waste a whole run. It runs none of them.
func (c *Config) CheckCommands() error {
	if err := checkExecutable(c.Command[0]); err != nil {
		return err
	}
	if err := checkSyntax(c.Workload); err != nil {
		return fmt.Errorf("--workload: %w", err)
	}
	if err := checkSyntax(c.Check); err != nil {
		return fmt.Errorf("--check: %w", err)
	}
	program := strings.Join(c.Command, " ")
	if err := c.checkLine(c.Workload, program); err != nil {
		return fmt.Errorf("--workload: %w (if the test creates it, quote its name inside the command)", err)
	}
	if err := c.checkLine(c.Check, program+" "+c.Workload); err != nil {
		return fmt.Errorf("--check: %w (%w)", err, ErrCheckMayFail)
	}
	return nil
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

// checkLine checks the commands of a shell command line. earlier is the text of the commands that start
// before it, and so may create files for it.
func (c *Config) checkLine(line, earlier string) error {
	for _, words := range simpleCommands(line) {
		if err := c.checkCommand(words, earlier); err != nil {
			return err
		}
		earlier += " " + strings.Join(words, " ")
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
func (c *Config) checkCommand(words []string, earlier string) error {
	name := words[0]
	switch {
	case !plainWord.MatchString(name) || strings.HasPrefix(name, "-"):
		return nil
	case strings.Contains(name, "/"):
		if err := c.checkFile(name, earlier, checkExecutable); err != nil {
			return err
		}
	case exec.Command(shellPath, "-c", `command -v "$0"`, name).Run() != nil: // The shell also knows its builtins.
		if _, err := os.Stat(name); err == nil {
			return fmt.Errorf("command %q not found in $PATH; did you mean ./%[1]s?", name)
		}
		return fmt.Errorf("command %q not found: install it, or use its full path", name)
	}
	if len(words) < 2 || !interpreter.MatchString(name) {
		return nil
	}
	script := words[1]
	isScript := plainWord.MatchString(script) && script[0] != '-' && slices.Contains(scriptExtensions, filepath.Ext(script))
	if !isScript {
		return nil
	}
	return c.checkFile(script, earlier, func(string) error { return nil })
}

// checkFile finds a file in c.Dir or the current directory, and passes it to check. It accepts any file
// that the test may still create or change.
func (c *Config) checkFile(path, earlier string, check func(path string) error) error {
	mentioned := regexp.MustCompile(`(^|[^\w.-])` + regexp.QuoteMeta(filepath.Base(path)) + `($|[^\w.-])`)
	if inHostDirectory.MatchString(path) || mentioned.MatchString(earlier) {
		return nil
	}
	candidates := []string{path}
	if c.Dir != "" && !filepath.IsAbs(path) {
		candidates = []string{c.Dir + "/" + path, path}
	}
	for _, candidate := range candidates {
		if _, err := os.Stat(candidate); err == nil {
			return check(candidate)
		}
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
	file, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, maxShebang))
	line, _, _ := strings.Cut(string(start), "\n")
	return line
}
