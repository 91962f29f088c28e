package cli

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// meshFlags parses a command line whose leading words may set environment variables.
func meshFlags(t *testing.T, line string) *MeshFlags {
	t.Helper()
	words := strings.Fields(line)
	for len(words) > 0 && !strings.HasPrefix(words[0], "-") {
		name, value, _ := strings.Cut(words[0], "=")
		t.Setenv(name, value)
		words = words[1:]
	}
	f := new(MeshFlags)
	cmd := &cobra.Command{Use: "test"}
	f.Add(cmd)
	if err := errors.Join(cmd.ParseFlags(words), readVariables(cmd, nil)); err != nil {
		t.Fatal(err)
	}
	return f
}

func TestRefuseOpenMesh(t *testing.T) {
	const runs, staysOnHost = "runs", "stays on this host"
	for line, want := range map[string]string{
		"":                                      "it has no roster",
		"--known k":                             "--known alone",
		"--allow any":                           "--allow accepts any key",
		"ZYRE_ALLOW=any --secret-file s":        "ZYRE_ALLOW accepts any key",
		"ZYRE_ROSTER=r --allow any":             "--allow accepts any key",
		"ZYRE_ROSTER=r --roster=":               "it has no roster",
		"ZYRE_INSECURE=false":                   "it has no roster",
		"ZYRE_INSECURE=true --insecure=false":   "it has no roster",
		"--secret-file s":                       runs,
		"--secret-file s --known k":             runs,
		"--cert c --allow friends":              runs,
		"--roster r --known k":                  runs,
		"ZYRE_ALLOW=any --roster r":             runs,
		"--insecure":                            runs,
		"ZYRE_INSECURE=true":                    runs,
		"-i lo --insecure":                      runs,
		"-i lo --secret-file s":                 runs,
		"-i lo":                                 staysOnHost,
		"ZYRE_INTERFACE=lo --allow any":         staysOnHost,
		"-i 127.0.0.1 --listen 41000-41010":     staysOnHost,
		"-i ::1 --listen [::1]:4100":            staysOnHost,
		"-i lo --gossip-bind tcp://*:*":         staysOnHost,
		"-i lo --peer tcp://localhost:1|a:b":    staysOnHost,
		"-i lo --swim :7946 --swim-join ::1":    staysOnHost,
		"-i lo,eth0":                            "pass --interface lo",
		"-i !eth0":                              "pass --interface lo",
		"ZYRE_INTERFACE=lo -i eth0":             "pass --interface lo",
		"-i lo --listen 0.0.0.0:4100":           "remove --listen",
		"-i lo --gossip-bind tcp://[::]:5670":   "remove --gossip-bind",
		"-i lo --swim 192.0.2.1:7946":           "remove --swim ",
		"-i lo --advertise 192.0.2.1":           "remove --advertise",
		"-i lo --peer tcp://192.0.2.1:1":        "remove --peer",
		"-i lo --peer tcp://localhost.lan:1":    "remove --peer",
		"-i lo --gossip-connect tcp://hub:5670": "remove --gossip-connect",
		"-i lo --swim-join seed":                "remove --swim-join",
	} {
		t.Run(line, func(t *testing.T) {
			t.Setenv("ZYRE_INTERFACE", "")
			f := meshFlags(t, line)
			err := f.RefuseOpenMesh("a stranger could")
			got := runs
			if usage, isUsage := errors.AsType[*console.UsageError](err); isUsage {
				got = usage.Error()
			} else if f.staysOnHost {
				got = staysOnHost
			}
			if !strings.Contains(got, want) || err != nil && !strings.HasSuffix(got, "--insecure.") {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestHasInsecureFlagIgnoresTheVariable(t *testing.T) {
	for line, want := range map[string]bool{"--insecure": true, "--insecure=false": false, "ZYRE_INSECURE=true": false} {
		t.Run(line, func(t *testing.T) {
			if got := meshFlags(t, line).HasInsecureFlag(); got != want {
				t.Errorf("got %t", got)
			}
		})
	}
}

func TestAnEmptyFlagDoesNotOpenTheMesh(t *testing.T) {
	const runs, isRefused = false, true
	for line, want := range map[string]bool{
		"":                                                 runs,
		"ZYRE_SECRET_FILE=":                                runs,
		"--secret-file=":                                   isRefused,
		"--secret-file= --known k":                         isRefused,
		"ZYRE_SECRET_FILE=s --secret-file=":                isRefused,
		"--secret-file= --insecure":                        runs,
		"ZYRE_INSECURE=true --roster=":                     runs,
		"ZYRE_ALLOW=any --roster=":                         isRefused,
		"--roster= --allow any":                            runs,
		"--cert= --secret-file s":                          runs,
		"ZYRE_ROSTER=r --allow=":                           runs,
		"--allow= --interface lo":                          runs,
		"--allow= --interface lo --peer tcp://192.0.2.1:1": isRefused,
	} {
		t.Run(line, func(t *testing.T) {
			t.Setenv("ZYRE_INTERFACE", "none0")
			_, _, err := meshFlags(t, line).Policy()
			check.Equal(t, fmt.Sprint("refused: ", err), err != nil && strings.Contains(err.Error(), "add --insecure"), want)
		})
	}
}

func TestOnlyACommandThatStrangersCanReachWarns(t *testing.T) {
	for line, want := range map[string]bool{"--interface lo": false, "--interface none0": true} {
		var cmd cobra.Command
		var stderr strings.Builder
		cmd.SetErr(&stderr)
		meshFlags(t, line).WarnOpenCommand(&cmd, "sh")
		check.Equal(t, line+" warns", stderr.Len() > 0, want)
	}
}

func TestIsHubOnHost(t *testing.T) {
	t.Setenv("ZYRE_INTERFACE", "none0")
	const anywhere, here, there = "tcp://*:1", "tcp://127.0.0.1:1", "tcp://192.0.2.1:1"
	check.Equal(t, "bound to loopback", IsHubOnHost("", []string{here}, []string{here}), true)
	check.Equal(t, "limited to loopback", IsHubOnHost("lo", []string{anywhere}, nil), true)
	check.Equal(t, "bound to all interfaces", IsHubOnHost("", []string{here, anywhere}, nil), false)
	check.Equal(t, "connected to another host", IsHubOnHost("", nil, []string{there}), false)
}

func TestAnEmptyFlagDoesNotOpenAServer(t *testing.T) {
	for line, isRefused := range map[string]bool{"-i lo": false, "-i lo --secret-file=": true, "--secret-file= --insecure": false} {
		check.Equal(t, line+" is refused", meshFlags(t, line).RefuseOpenServer(OpenServer{Address: ":4222"}) != nil, isRefused)
		check.NoError(t, meshFlags(t, line).RefuseOpenServer(OpenServer{Address: "127.0.0.1:4222"}))
	}
}

func TestTheFlagThatExcusesAnEmptyOneGivesUpNothingElse(t *testing.T) {
	for line, want := range map[string]bool{"--insecure": true, "--insecure --roster=": false} {
		check.Equal(t, line, meshFlags(t, line).HasInsecureFlag(), want)
	}
}
