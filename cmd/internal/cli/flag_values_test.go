package cli

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestFlagsAcceptCommonFormats(t *testing.T) {
	home := hosttest.NewHome(t)
	t.Chdir(t.TempDir())
	var wait, never time.Duration
	var inbox string
	fs := pflag.NewFlagSet("test", pflag.ContinueOnError)
	DurationVar(fs, &wait, "wait", 3*time.Second, "a `time`")
	DurationVar(fs, &never, "for", 0, "another `time`")
	PathVar(fs, &inbox, "inbox", "a `folder`")
	if help := fs.FlagUsages(); !strings.Contains(help, "--wait time") || !strings.Contains(help, "(default 3s)") || strings.Contains(help, "default 0s") {
		t.Errorf("help:\n%s", help)
	}
	if err := fs.Parse([]string{"--wait=1m 30s", "--for", "10", "--inbox=~/in"}); err != nil {
		t.Fatal(err)
	}
	if wait != 90*time.Second || never != 10*time.Second || inbox != home+"/in" {
		t.Errorf("%v, %v, %q", wait, never, inbox)
	}
	if err := fs.Parse([]string{"--wait", "soon"}); err == nil || !strings.Contains(err.Error(), "--wait") || !strings.Contains(err.Error(), "such as 10s") {
		t.Errorf("%v", err)
	}
	if err := os.Mkdir("~", 0o755); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{"~/in", "~bob/in", "a~", filepath.Join("x", "~")} {
		if got := console.ExpandHome(path); got != path {
			t.Errorf("%q became %q", path, got)
		}
	}
}

func TestCleanEndpoint(t *testing.T) {
	for in, want := range map[string]string{
		"tcp://host:1/": "tcp://host:1", "TCP://host:1": "tcp://host:1", " tcp://host:1 ": "tcp://host:1", "tcp://h:1/|K/E|Y": "tcp://h:1|K/E|Y",
		"host:1": "tcp://host:1", "[::1]:1": "tcp://[::1]:1", "*:5670": "tcp://*:5670", "host": "host", "": "", "tcp://": "tcp://",
		"ipc://x:1": "ipc://x:1", "http://h:1": "http://h:1", "tcp:/h:1": "tcp:/h:1",
	} {
		if got := CleanEndpoint(in); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
	for in, want := range map[string]string{
		"tcp://host:1/": "host:1", "http://127.0.0.1:8080/": "127.0.0.1:8080", " :8080": ":8080", "41000-41010": "41000-41010", "udp://h:1": "udp://h:1",
	} {
		if got := CleanAddress(in); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}

func TestNames(t *testing.T) {
	split := func(values ...string) (names []string, err error) {
		fs := pflag.NewFlagSet("", pflag.ContinueOnError)
		NamesVar(fs, &names, "to", "", "")
		for _, value := range values {
			err = errors.Join(err, fs.Set("to", value))
		}
		return names, err
	}
	for _, values := range [][]string{
		{"a, b c", `d\,e`}, {"# lamps\na\n# no longer: x, y\nb c # hall, z\nd\\,e"}, {"\uFEFFa\r\n\r\n b c \r\nd\\,e\r"}, {"a, \nb c, d\\,e\n \n"}, {"\uFEFFa\n\uFEFFb c\rd\\,e"},
	} {
		if got, err := split(values...); err != nil || !slices.Equal(got, []string{"a", "b c", "d,e"}) {
			t.Errorf("%q: got %q, %v", values, got, err)
		}
	}
	for _, value := range []string{"a, ", "", "\uFEFF\r\n", "a,,b"} {
		if _, err := split(value); err == nil {
			t.Errorf("%q: an empty name is accepted", value)
		}
	}
	repeated := meshFlags(t, `--group a\,b,c`).Repeat(func(name string) bool { return name == "group" })
	if want := []string{`--group=a\,b`, "--group=c"}; !slices.Equal(repeated, want) {
		t.Errorf("the flags are repeated as %q, want %q", repeated, want)
	}
}
