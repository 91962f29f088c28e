package tidy

import (
	"fmt"
	"iter"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// shellWord matches a word with its quotes, or an operator that ends a command.
	shellWord = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|[^\s'"|&;()])+|[|&;()]`)
	// remark matches what follows a command in its line: a comment, or a second column.
	remark = regexp.MustCompile(`(^| )#.*|\b {3}.*`)
	// longFlag matches the arguments that set the build tag long.
	longFlag = regexp.MustCompile(`-tags[ =]\S*\blong\b`)
	// flagDeclaration matches the declaration of a flag in a test, and captures its name.
	flagDeclaration = regexp.MustCompile(`\bflag\.\w+\((?:&[\w.]+, )?"([\w-]+)"`)
)

// goTestFlags are the flags of go test that pages use. Add others as needed.
var goTestFlags = []string{"args", "bench", "benchmem", "benchtime", "count", "cpu", "exec", "fuzz", "fuzztime", "parallel", "race", "run", "short", "tags", "timeout", "v"}

// selects maps the flags of go test that take a pattern to the functions that they choose from.
var selects = map[string]string{"run": "Test|Example|Fuzz", "bench": "Benchmark", "fuzz": "Fuzz"}

// recipes calls yield with the number and text of each line in a block of shell commands.
func recipes(body string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		fenced, shell := false, false
		for i, line := range strings.Split(body, "\n") {
			if language, ok := strings.CutPrefix(strings.TrimSpace(line), "```"); ok {
				fenced = !fenced
				shell = fenced && slices.Contains([]string{"sh", "shell", "text", ""}, language)
			} else if shell && !yield(i+1, line) {
				return
			}
		}
	}
}

// commandsOf splits a line into commands, and those into words without quotes. It leaves out
// the variables that are set before a command.
func commandsOf(line string) [][]string {
	commands := [][]string{nil}
	for _, word := range shellWord.FindAllString(remark.ReplaceAllString(line, ""), -1) {
		last := &commands[len(commands)-1]
		switch {
		case strings.Contains("|&;()", word):
			commands = append(commands, nil)
		case len(*last) > 0 || !strings.Contains(word, "="):
			*last = append(*last, strings.Trim(word, `'"`))
		}
	}
	return commands
}

// missingInCommands checks the commands of one line.
func (t *Tree) missingInCommands(line string) []string {
	var faults []string
	for _, words := range commandsOf(line) {
		if len(words) < 2 {
			continue
		}
		switch words[0] {
		case "make":
			faults = append(faults, t.undefined("Makefile", "Makefile", "\n%s:", words[1:])...)
		case ".ci/run":
			faults = append(faults, t.missingInCI(words[1:])...)
		case "go":
			faults = append(faults, t.missingInGo(words[1], words[2:])...)
		}
	}
	return faults
}

// missingInCI checks the arguments of .ci/run, which are steps, or "all" and parts.
func (t *Tree) missingInCI(args []string) []string {
	if args[0] == "all" {
		return t.undefined(".ci/run all", ".ci/run", "\npart_%s()", args[1:])
	}
	return t.undefined(".ci/run", ".ci/steps/*.sh", "\nstep_%s()", args)
}

// undefined checks that the files that match a pattern have a definition of this form for each name that is
// passed to a program. Words with capitals are variables, or stand for any name.
func (t *Tree) undefined(program, files, form string, names []string) []string {
	var faults []string
	for _, name := range names {
		defines := func(text *Text) bool {
			isMatch, _ := path.Match(files, text.Path) // the patterns are valid
			return isMatch && strings.Contains(text.Body, fmt.Sprintf(form, name))
		}
		if name == strings.ToLower(name) && !slices.ContainsFunc(t.Texts, defines) {
			faults = append(faults, program+" has no "+name)
		}
	}
	return faults
}

// missingInGo checks the packages of a go command, and the flags and patterns of go test. A
// command that names no single package of the repository may be meant for the reader's module.
func (t *Tree) missingInGo(verb string, args []string) []string {
	var dirs []string
	for _, arg := range args {
		if !strings.HasPrefix(arg, "./") || strings.HasSuffix(arg, "...") {
			continue
		}
		if len(t.in(path.Clean(arg))) == 0 {
			return []string{"there is no package " + arg}
		}
		dirs = append(dirs, path.Clean(arg))
		if verb == "run" {
			break // the other arguments belong to the program
		}
	}
	if verb != "test" || len(dirs) == 0 {
		return nil
	}
	all, quick := t.testSource(dirs, true), t.testSource(dirs, false)
	faults := missingInTests(all, args)
	if len(faults) > 0 || all == quick || longFlag.MatchString(strings.Join(args, " ")) {
		return faults
	}
	if quick == "" || len(missingInTests(quick, args)) > 0 {
		return []string{"these tests need -tags long"}
	}
	return nil
}

// testSource returns the text of the tests in these directories, with or without those that need the build tag long.
func (t *Tree) testSource(dirs []string, withLong bool) string {
	var source strings.Builder
	for _, file := range t.Texts {
		isBuilt := withLong || !strings.HasPrefix(file.Body, "//go:build long")
		if isBuilt && strings.HasSuffix(file.Path, "_test.go") && slices.Contains(dirs, path.Dir(file.Path)) {
			source.WriteString(file.Body)
		}
	}
	return source.String()
}

// missingInTests checks the arguments of go test against the source of the tests.
func missingInTests(source string, args []string) []string {
	flags := slices.Clone(goTestFlags)
	for _, m := range flagDeclaration.FindAllStringSubmatch(source, -1) {
		flags = append(flags, m[1])
	}
	if strings.Contains(source, module+`/internal/testing/enginetest"`) {
		flags = append(flags, "rewrite")
	}
	if strings.Contains(source, module+`/internal/suite/compat"`) {
		flags = append(flags, "released")
	}
	var faults []string
	for i, arg := range args {
		if !strings.HasPrefix(arg, "-") {
			continue
		}
		flag, value, joined := strings.Cut(strings.TrimLeft(arg, "-"), "=")
		if !joined && i+1 < len(args) {
			value = args[i+1]
		}
		if !slices.Contains(flags, flag) {
			faults = append(faults, "the tests have no flag -"+flag)
		}
		if kinds := selects[flag]; kinds != "" && value != "^$" {
			for _, pattern := range unmatched(source, kinds, value) {
				faults = append(faults, fmt.Sprintf("-%s %s matches nothing", flag, pattern))
			}
		}
	}
	return faults
}

// unmatched returns the alternatives of a pattern that match no function of these kinds. It
// ignores what the pattern says about subtests.
func unmatched(source, kinds, pattern string) []string {
	functions := regexp.MustCompile(`(?m)^func ((?:`+kinds+`)\w*)\(`).FindAllStringSubmatch(source, -1)
	alternatives := []string{pattern}
	if !strings.Contains(pattern, "(") {
		alternatives = strings.Split(pattern, "|")
	}
	return slices.DeleteFunc(alternatives, func(alternative string) bool {
		top, _, _ := strings.Cut(alternative, "/")
		re, err := regexp.Compile(top)
		return err == nil && slices.ContainsFunc(functions, func(m []string) bool { return re.MatchString(m[1]) })
	})
}
