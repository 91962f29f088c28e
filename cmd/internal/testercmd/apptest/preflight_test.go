//go:build unix

package apptest

import (
	"os"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestCheckCommandsFindsMistakes(t *testing.T) {
	enterProject(t)
	check.NoError(t, os.WriteFile("crlf", []byte("#!/bin/sh\r\n"), 0o755))
	check.NoError(t, os.WriteFile("exotic", []byte("#!/usr/bin/env absent\n"), 0o755))
	for line, want := range map[string]string{
		"absent x":                             `"absent" not found`,
		`A="b c" absent`:                       `"absent" not found`,
		"true 2>&1 | absent":                   `"absent" not found`,
		"absent || exit 1":                     `"absent" not found`,
		"while :; do n=$((n+1)); absent; done": `"absent" not found`,
		"./absent":                             `"./absent" not found`,
		"/absent/x":                            `"/absent/x" not found`,
		"sh absent.sh":                         `"absent.sh" not found`,
		"timeout 5s ./absent":                  `"./absent" not found`,
		"env A=b ./absent":                     `"./absent" not found`,
		"echo 'first'; ./myapp":                `write "$ZYRE_TESTER_CWD"/myapp`,
		"myapp":                                "did you mean ./myapp?",
		"./app.py":                             "chmod +x",
		"./crlf":                               "Windows line endings",
		"./exotic":                             `interpreter "absent"`,
		"echo 'open":                           "invalid shell command",
	} {
		for flag, cfg := range map[string]Config{"--ready": {Ready: line}, "--check": {Check: line}, "--workload": {Workload: line}} {
			cfg.Command = []string{"sh"}
			if err := cfg.CheckCommands(); err == nil || !strings.HasPrefix(err.Error(), flag) || !strings.Contains(err.Error(), want) {
				t.Errorf("%s %q: got %v, want %s", flag, line, err, want)
			}
		}
	}
	if err := (&Config{Command: []string{"./crlf"}}).CheckCommands(); err == nil {
		t.Error("a program with Windows line endings was accepted")
	}
}

func TestCheckCommandsAcceptsWhatMayWork(t *testing.T) {
	enterProject(t)
	for _, line := range []string{
		"./myapp", "host-1/generated", "./from-workload", "cp /bin/sh copy; ./copy", "cd host-1 && ./absent",
		"f() { true; }; f", "PATH=bin absent", "absent || true", "command -v absent && absent", "$TOOL x",
		"echo 'a; absent' \"b | absent\" \\; absent # ; absent", "echo \\\n absent", "cat <<END\nabsent\nEND",
		"for x in a b; do ! test $x; done >log 2>&1", "case x in\na|b) ;; esac", "x=`echo absent`",
		`test "$(echo "a; absent")"`, "exec 3>log", "{ true; }", "echo $# 'a\nabsent x'", "touch ran",
	} {
		cfg := Config{Command: []string{"sh"}, Workload: "cp /bin/sh from-workload", Check: line}
		if err := cfg.CheckCommands(); err != nil {
			t.Errorf("%q: %v", line, err)
		}
	}
	if _, err := os.Stat("ran"); err == nil {
		t.Error("a command was executed")
	}
}

func TestCheckCommandsLooksInTheHostsDirectory(t *testing.T) {
	enterProject(t)
	check.NoError(t, os.MkdirAll("run/host-1", 0o777))
	check.NoError(t, os.WriteFile("run/host-1/own.sh", nil, 0o755))
	for _, command := range [][]string{{"sh", "own.sh"}, {"sh", "-c", "./own.sh"}} {
		if err := (&Config{Command: command, Dir: "run"}).CheckCommands(); err != nil {
			t.Errorf("%q with the file: %v", command, err)
		}
		if err := (&Config{Command: command}).CheckCommands(); err == nil {
			t.Errorf("%q was accepted without the file", command)
		}
	}
}
