package bench

import (
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// wantFigures checks that stdout has exactly these lines, as patterns.
func wantFigures(t *testing.T, stdout string, patterns ...string) {
	t.Helper()
	want := regexp.MustCompile("^" + strings.Join(patterns, "\n") + "\n$")
	if !want.MatchString(stdout) {
		t.Errorf("stdout %q does not match %s", stdout, want)
	}
}

func TestBenchSinkAndFlood(t *testing.T) {
	port := clitest.Port(t)
	sink := clitest.Start(t, nil, clitest.OnLoopback(port, "bench", "sink", "2000")...)
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "bench", "flood", "2000", "64")...)
	if code != cli.ExitOK || stdout != "" || !strings.Contains(stderr, "sent 2000 messages in ") {
		t.Errorf("flood: exit code %d, stdout %q, stderr %q", code, stdout, stderr)
	}
	if code := sink.Exit(); code != cli.ExitOK {
		t.Errorf("sink: exit code %d, stderr %q", code, sink.Stderr)
	}
	wantFigures(t, sink.Stdout.String(), `whisper_rate [1-9]\d* msg/s`)
}

func TestBenchEchoAndRTT(t *testing.T) {
	port := clitest.Port(t)
	echo := clitest.Start(t, nil, clitest.OnLoopback(port, "bench", "echo")...)
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "bench", "rtt", "100", "64")...)
	if code != cli.ExitOK {
		t.Errorf("rtt: exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `rtt_p50 \d+ us`, `rtt_p99 \d+ us`)
	if code := echo.Interrupt(); code != cli.ExitOK {
		t.Errorf("echo: exit code %d", code)
	}
}

func TestBenchFloor(t *testing.T) {
	t.Setenv(clitest.AsProgram, "yes")
	code, stdout, stderr := clitest.Execute(t, "", "bench", "floor", "rate", "20000", "64")
	if code != cli.ExitOK {
		t.Errorf("rate: exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `whisper_rate [1-9]\d* msg/s`)
	code, stdout, stderr = clitest.Execute(t, "", "bench", "floor", "rtt", "100", "64", "--json")
	if code != cli.ExitOK {
		t.Errorf("rtt: exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `{"name":"rtt_p50","value":\d+,"unit":"us"}`, `{"name":"rtt_p99","value":\d+,"unit":"us"}`)
}

func TestBenchMesh(t *testing.T) {
	long.Only(t)
	for _, args := range [][]string{{"bench", "mesh", "5", "1"}, {"bench", "mesh", "5", "1", "--secure"}} {
		code, stdout, stderr := clitest.Execute(t, "", args...)
		if code != cli.ExitOK {
			t.Errorf("%q: exit code %d, stderr %q", args, code, stderr)
		}
		wantFigures(t, stdout, `mesh_ready 5 of 5 nodes in \d+ ms`, `mesh_rss \d+ KiB/node`, `mesh_idle_cpu \d+\.\d %`)
	}
}

func TestBenchFan(t *testing.T) {
	code, stdout, stderr := clitest.Execute(t, "", "bench", "fan", "4", "500", "64")
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `fan_rate [1-9]\d* deliveries/s`)
}

func TestBenchFiles(t *testing.T) {
	code, stdout, stderr := clitest.Execute(t, "", "bench", "files", "3", "10000000", "--dir", t.TempDir())
	if code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	wantFigures(t, stdout, `files_upload [12]\.\d\d copies`, `files_upload_others [0-3]\.\d\d copies`, `files_rate \d+ MB/s`)
}
