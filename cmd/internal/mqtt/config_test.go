package mqtt

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestBrokerURL(t *testing.T) {
	for url, want := range map[string]string{
		"host": "host:1883", "host:1": "host:1", "mqtt://host/": "host:1883", "tcp://[::1]:65535": "[::1]:65535",
		"MQTTS://host": "host:8883 tls", "ssl://host": "host:8883 tls", "tls://ann@host:1": "host:1 tls ann",
	} {
		b := Broker{URL: url}
		check.NoError(t, b.check())
		equal(t, []string{strings.TrimSpace(b.address() + map[bool]string{true: " tls "}[b.isTLS] + b.User)}, want)
	}
	for url, want := range map[string]string{
		"mqtt://ann:hunter2@host": "password", "ann:hunter2@host": "password", "mqtt://ann:hunter2/@#%@host": "password",
		"mqtt://ann:hunter2": "must be", "mqtt://host?password=hunter2": "must be", "mqtt://host/hunter2": "must be",
		"ws://host": "must be", "mqtt://": "must be", "host:0": "port", "host:65536": "port",
	} {
		err := (&Broker{URL: url}).check()
		wantError(t, err, want)
		if err != nil && strings.Contains(err.Error(), "hunter2") {
			t.Errorf("the error contains the password: %v", err)
		}
	}
}

func TestPasswordFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "password")
	b := Broker{Password: "from the environment", PasswordFile: path}
	for _, text := range []string{" a b", " a b\n", "\ufeff a b\r\n\r\n", "\xff\xfe \x00a\x00 \x00b\x00\n\x00"} {
		writeFile(t, path, text)
		got, err := b.password()
		check.NoError(t, err)
		equal(t, []string{got}, " a b")
	}
	for text, want := range map[string]string{"\n": "one line", "a\nb": "one line", strings.Repeat("x", 65536): "limit of 65535"} {
		writeFile(t, path, text)
		_, err := b.password()
		wantError(t, err, want)
	}
	if runtime.GOOS != "windows" {
		check.NoError(t, os.Chmod(path, 0o644))
		_, err := b.password()
		wantError(t, err, "chmod")
	}
}

func TestConfigCheck(t *testing.T) {
	text := writeFile(t, filepath.Join(t.TempDir(), "text"), "text")
	for want, change := range map[string]func(*Config){
		"at most 256 times":      func(c *Config) { c.Import = slices.Repeat([]string{"a"}, 257) },
		"--export: zyre":         func(c *Config) { c.Export = []string{"a/#/b"} },
		"--import: an MQTT":      func(c *Config) { c.Import = []string{"\uffff"} },
		"shared subscriptions":   func(c *Config) { c.Import = []string{"$share/g/a"} },
		"--prefix: an MQTT":      func(c *Config) { c.Prefix = "a/#" },
		"it is empty":            func(c *Config) { c.Prefix = "" },
		"must not begin":         func(c *Config) { c.Prefix = "$SYS" },
		"or end with":            func(c *Config) { c.Prefix = "a/" },
		"1 to 64 letters":        func(c *Config) { c.Maps = []string{"a/b"} },
		"another --prefix":       func(c *Config) { c.Maps = []string{"zyre"} },
		"need TLS":               func(c *Config) { c.Broker = Broker{URL: "host", CAFile: text} },
		"needs both":             func(c *Config) { c.Broker.KeyFile = text },
		"no certificate in PEM":  func(c *Config) { c.Broker.CAFile = text },
		"--tlscert and --tlskey": func(c *Config) { c.Broker.CertFile, c.Broker.KeyFile = text, text },
		"given to --password-":   func(c *Config) { c.Broker.PasswordFile = text + "-missing" },
	} {
		cfg := configFor("mqtts://host", engine.Profile{})
		change(&cfg)
		wantError(t, cfg.Check(), want)
	}
	cfg := configFor("host", engine.Profile{Export: slices.Repeat([]string{"+/#"}, 256), Maps: []string{"b", "a", "b"}})
	cfg.MaxMessages = 1
	cfg.MaxBytes = 1
	check.NoError(t, cfg.Check())
	equal(t, cfg.Maps, "a", "b")
}

func TestTextReports(t *testing.T) {
	var out, notes strings.Builder
	r := reporter{out: console.NewPrinter(&out, false), notes: &notes, broker: "host:1"}
	r.reportWaiting(errors.New("down"))
	r.reportWaiting(errors.New("still down"))
	r.reportWaiting(refusal{errors.New("refused")})
	r.reportConnected()
	r.reportWaiting(refusal{errors.New("refused again")})
	r.reportRole("old\x1b")
	r.reportRole("old\x1b")
	r.reportDrops([]engine.Drop{{Direction: engine.Export, Reason: "why", Count: 2, Topic: "a"}})
	equal(t, strings.Split(notes.String(), "\n"),
		"zyre: waiting for the MQTT broker: down", "zyre: waiting for the MQTT broker: refused",
		"zyre: waiting for the MQTT broker: refused again", `zyre: did not export 2 messages: why (last topic: "a")`, "")
	if text := out.String(); strings.Count(text, "\n") != 2 || strings.Contains(text, "\x1b") || !strings.Contains(text, " STANDBY for old") {
		t.Errorf("the output is %q", text)
	}
}
