package cli

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/zyre"
)

func parse(t *testing.T, args ...string) (zyre.Config, error) {
	t.Helper()
	var f MeshFlags
	cmd := &cobra.Command{Use: "test"}
	f.Add(cmd)
	if err := cmd.ParseFlags(args); err != nil {
		t.Fatal(err)
	}
	return f.Config(&bytes.Buffer{})
}

func TestFlagsBecomeConfig(t *testing.T) {
	got, err := parse(t, "--name", "alice", "--interface", "eth0,!docker*", "--port", "5671",
		"--group", "A", "--group", `B\,C`, "--contest", "L", "--header", "X-A=1", "--header", "X-B=b=c,d", "--header", "X-C=",
		"--cluster", "home", "--interval", "500ms", "--evasive", "2s", "--expired", "10s",
		"--listen", "41000-41010", "--peer", "tcp://10.0.0.1:41000", "--peer", "tcp://[fe80::1]:41001",
		"--gossip-connect", "tcp://hub.example:5670", "--gossip-bind", "tcp://*:5670", "--gossip-bind", "tcp://10.0.0.1:*",
		"--log-level", "off")
	if err != nil {
		t.Fatal(err)
	}
	want := zyre.Config{
		Logger: slog.New(slog.DiscardHandler), // with nil, some warnings would ignore --log-level off
		Name:   "alice", Interface: "eth0,!docker*", BeaconPort: 5671, Groups: []string{"A", "B,C"}, Contest: []string{"L"},
		Headers: map[string]string{"X-A": "1", "X-B": "b=c,d", "X-C": ""},
		Cluster: "home", Interval: 500 * time.Millisecond, Evasive: 2 * time.Second, Expired: 10 * time.Second,
		Listen: "41000-41010", Peers: []string{"tcp://10.0.0.1:41000", "tcp://[fe80::1]:41001"},
		GossipConnect: []string{"tcp://hub.example:5670"}, GossipBind: []string{"tcp://*:5670", "tcp://10.0.0.1:*"},
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestLogLevels(t *testing.T) {
	var logs bytes.Buffer
	log := NewLogger(&logs, slog.LevelInfo)
	log.Debug("quiet")
	log.Info("loud")
	if got := logs.String(); bytes.Contains(logs.Bytes(), []byte("quiet")) || !bytes.Contains(logs.Bytes(), []byte("level=INFO msg=loud")) {
		t.Errorf("at info, the log has %q", got)
	}
	if log := NewLogger(&logs, LogOff); log.Handler() != slog.DiscardHandler {
		t.Errorf("off: %v; want a logger that discards", log)
	}
}

// A passphrase that other nodes may read differently is reported.
func TestPassphraseWarnings(t *testing.T) {
	for _, c := range []struct {
		secret, want string
		swim         bool
	}{
		{"five w\xf6rds\n", "Windows-1252", false},
		{"five words \n", "SWIM", true},
		{"five words \n", "", false},
		{"five words\n", "", true},
	} {
		file := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(file, []byte(c.secret), 0o600); err != nil {
			t.Fatal(err)
		}
		args := []string{"--interface", "lo", "--secret-file", file}
		if c.swim {
			args = append(args, "--swim", "0")
		}
		var f MeshFlags
		var logs bytes.Buffer
		cmd := &cobra.Command{Use: "test"}
		f.Add(cmd)
		if err := cmd.ParseFlags(args); err != nil {
			t.Fatal(err)
		}
		if _, err := f.Config(&logs); err != nil {
			t.Fatal(err)
		}
		if got := logs.String(); !strings.Contains(got, c.want) || c.want == "" && strings.Contains(got, "passphrase") {
			t.Errorf("%q: %s, want %q", c.secret, got, c.want)
		}
	}
}
