package main

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// An emptyResult is what a command does if a flag's value is empty.
type emptyResult int

const (
	usageError emptyResult = iota + 1
	asIfOmitted
	turnsOff  // the chat runs without that setting
	admission // see TestAnEmptyFlagDoesNotLetStrangersIn
)

// emptyFlags has the result for every flag that takes a value. A name applies to all commands, unless one is given.
var emptyFlags = map[emptyResult]string{
	asIfOmitted: "name label db dsn",
	turnsOff:    "chat:state chat:inbox chat:cluster chat:known",
	admission:   "roster cert allow secret-file",
	usageError: `adopt advertise against against-curve as attr autostart batch bind box broker buffer buffer-size carol check client-id cluster
		compare connect contest context count cpu-profile creds dir drain duration env evasive event every exclude expect expired expires export
		fatal-exit faults file flush for from gossip-bind gossip-connect group header hosts html http http-host http-token-file hub
		id-file idle import import-retained inbox include inject interface interval joblog jobs junit junit-from keep kind known lanes
		level limit link links listen log-level log-listen map max-failures max-file max-inbox max-size max-upload metrics nats nkey node
		nodes not on out pace pair parallel password-file peer plan port prefix processes profile publish quiet rate readmit ready
		ready-timeout reserve results retries return role rounds scale scenario schema seed seeds serial service settle setup since site
		site-cluster state subscribe svg swim swim-join swim-key-file team teardown text timeout tlsca tlscert tlskey to trace tries ttl
		until user version-file voter wait web web-cert web-host web-key with workload workspace workspace-size`,
}

func resultOfEmpty(command, flag string) emptyResult {
	for _, name := range []string{command + ":" + flag, flag} {
		for result, names := range emptyFlags {
			if slices.Contains(strings.Fields(names), name) {
				return result
			}
		}
	}
	return 0
}

// eachValueFlag calls visit for every flag of every command that takes a value.
func eachValueFlag(cmd *cobra.Command, visit func(command string, flag *pflag.Flag)) {
	cmd.LocalFlags().VisitAll(func(flag *pflag.Flag) {
		if flag.NoOptDefVal == "" {
			visit(strings.TrimPrefix(cmd.CommandPath(), "zyre "), flag)
		}
	})
	for _, sub := range cmd.Commands() {
		eachValueFlag(sub, visit)
	}
}

func TestEveryFlagHasAResultForAnEmptyValue(t *testing.T) {
	root := newRoot()
	eachValueFlag(newRoot(), func(command string, flag *pflag.Flag) {
		want := resultOfEmpty(command, flag.Name)
		if want == 0 {
			t.Errorf("%s --%s has no row in emptyFlags", command, flag.Name)
			return
		}
		cmd, _, err := root.Find(strings.Fields(command))
		if err != nil {
			t.Fatal(err)
		}
		cmd.ResetFlags()
		cmd.Flags().AddFlag(flag)
		cmd.Args = cobra.ArbitraryArgs
		cmd.RunE = func(*cobra.Command, []string) error { return nil }
		var stderr bytes.Buffer
		code := cli.Run(t.Context(), root, append(strings.Fields(command), "--"+flag.Name, ""), nil, &stderr, &stderr)
		isRefused := code == cli.ExitUsage && strings.Contains(stderr.String(), "--"+flag.Name+" ")
		if isRefused != (want == usageError) || !isRefused && code != cli.ExitOK {
			t.Errorf("%s --%s '': exit code %d, %s", command, flag.Name, code, &stderr)
		}
	})
}

func TestAnEmptyFlagOverridesItsVariable(t *testing.T) {
	t.Setenv("ZYRE_CLUSTER", strings.Repeat("too long ", 255))
	if code, _, stderr := clitest.Execute(t, "", clitest.OnLoopback(clitest.Port(t), "peers", "--wait=1ms", "--cluster=")...); code != cli.ExitOK {
		t.Errorf("exit code %d, %s", code, stderr)
	}
}

// leastArguments returns the arguments with which each command gets as far as joining a mesh.
func leastArguments(t *testing.T) map[string]string {
	file := clitest.WriteFile(t, "file", "text")
	plan := clitest.WriteFile(t, "plan.yaml", "duration: 1s\nnodes: [{name: a}]\n")
	return map[string]string{
		"bench fan": "1 1 1", "bench files": "1 1", "bench flood": "1 1", "bench load": "1 1", "bench mesh": "2 1", "bench rtt": "1 1", "bench sink": "2", "bench storm": "1 1",
		"bridge": "--site a --group G --nats nats://127.0.0.1:1", "call": "a b", "gossip show": "tcp://192.0.2.1:0", "gossip serve": "--bind tcp://192.0.2.1:1", "filemq server": "--bind tcp://192.0.2.1:1 --publish .:/",
		"lease hold": "a --voter 00000000000000000000000000000001 -- true", "lease vote": "a", "log write": "a", "log collect": "--db log.db",
		"map del": "a b", "map get": "a b", "map keep": "a", "map ls": "a", "map set": "a b c", "map watch": "a", "mqtt": "--broker 127.0.0.1:1 --export a",
		"post": "a b", "pub": "a b", "publish": file, "receive": "in", "roster add": "a --out a", "roster init": "a", "roster invite": "a", "roster join": "a", "roster remove": "a", "roster roles": "a b",
		"serve": "a -- true", "shout": "a b", "sub": "a", "whisper": "a b", "tester run": plan,
	}
}

// The commands get an interface that does not exist, so nothing is sent even if one of them starts.
func TestAnEmptyFlagDoesNotLetStrangersIn(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("ZYRE_INTERFACE", "none0")
	arguments := leastArguments(t)
	eachValueFlag(newRoot(), func(command string, flag *pflag.Flag) {
		// A FILEMQ client is encrypted if its endpoint has a key.
		if resultOfEmpty(command, flag.Name) != admission || command == "filemq client" {
			return
		}
		args := slices.Concat(strings.Fields(command), []string{"--" + flag.Name + "="}, strings.Fields(arguments[command]))
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		stderr := clitest.NewOutput()
		code := clitest.Run(ctx, args, strings.NewReader(""), stderr, stderr)
		if code != cli.ExitUsage || !strings.Contains(stderr.String(), "--"+flag.Name+" is empty") {
			t.Errorf("%s: exit code %d, %s", args, code, stderr)
		}
	})
}
