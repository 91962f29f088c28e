package cli

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre"
	"github.com/zyremesh/go-zyre/zyretest"
)

// runNodeBetween returns a program that runs a node from one time until another.
func runNodeBetween(cfg zyre.Config, from, until time.Duration) zyretest.Program {
	return func(ctx context.Context, _ string) error {
		time.Sleep(from)
		node, err := zyre.Start(ctx, cfg)
		if err != nil {
			return err
		}
		time.Sleep(until - from)
		return node.Close(ctx)
	}
}

// hintsAmong runs a command alongside other programs, and returns what it wrote while running and on exit.
func hintsAmong(t *testing.T, cfg zyre.Config, lasts time.Duration, others ...zyretest.Program) (during, atEnd string) {
	t.Helper()
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		for i, program := range others {
			lan.Host("other"+string(rune('a'+i)), program)
		}
		lan.Host("command", func(ctx context.Context, _ string) error {
			time.Sleep(time.Second)
			node, err := zyre.Start(ctx, cfg)
			if err != nil {
				return err
			}
			began := time.Now()
			flags := MeshFlags{ShowHint: func(lines []string) {
				if time.Since(began) < lasts {
					during += strings.Join(lines, "\n") + "\n"
				} else {
					atEnd += strings.Join(lines, "\n") + "\n"
				}
			}}
			if cfg.Security != nil {
				flags.security.secret = cfg.Security.Secret
			}
			stop := flags.ReportMismatches(node, nil)
			time.Sleep(lasts)
			stop()
			return node.Close(ctx)
		})
		time.Sleep(time.Minute)
	})
	return during, atEnd
}

func withSecret(secret string) zyre.Config {
	return zyre.Config{Security: &zyre.Security{Secret: secret}}
}

// withKeyring returns the configuration of a node that has the key of cfg, and lists only that.
func withKeyring(t *testing.T, cfg zyre.Config) zyre.Config {
	t.Helper()
	cert := cfg.Security.Cert
	path := filepath.Join(t.TempDir(), "keyring")
	if err := os.WriteFile(path, []byte(cert.PublicKey().String()+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return zyre.Config{Security: &zyre.Security{Cert: cert, Allow: path}}
}

func TestACommandWithoutPeersReportsWhy(t *testing.T) {
	ours := meshtest.NewRoster(t, "", "gw")
	member := ours.Config(meshtest.Owner)
	stranger := meshtest.NewRoster(t, "").Config(meshtest.Owner)
	for name, tt := range map[string]struct {
		self, other zyre.Config
		want        string
	}{
		"other passphrase":      {withSecret("one"), withSecret("two"), "the passphrase differs"},
		"passphrase and roster": {withSecret("one"), member, "its passphrase differs, or it accepts only listed keys"},
		"roster and passphrase": {member, withSecret("two"), "uses an invitation code or a passphrase. An invitation in progress needs no action"},
		"other roster":          {member, stranger, "not in this node's roster. To let that device join, invite it"},
		"other keyring":         {withKeyring(t, member), stranger, "not on this node's list"},
		"unknown there":         {member, withKeyring(t, ours.Config("gw")), "refuses this node's key. This member was removed"},
		"open here":             {zyre.Config{}, member, "the other side is secure"},
		"open there":            {member, zyre.Config{}, "this node is secure, and the other side is not. Invite"},
	} {
		t.Run(name, func(t *testing.T) {
			if strings.Contains(name, "passphrase") && name != "other passphrase" {
				long.Only(t) // Each passphrase costs a key derivation.
			}
			other := runNodeBetween(tt.other, 0, 20*time.Second)
			isOnce := func(s string) bool { return strings.Count(s, "\n") == 1 && strings.Contains(s, tt.want) }
			if during, atEnd := hintsAmong(t, tt.self, 10*time.Second, other); !isOnce(during) || atEnd != "" {
				t.Errorf("a lasting command says %q, and at its end %q", during, atEnd)
			}
			if during, atEnd := hintsAmong(t, tt.self, 2*time.Second, other); during != "" || !isOnce(atEnd) {
				t.Errorf("a short command says %q, and at its end %q", during, atEnd)
			}
		})
	}
}

func TestNoHintWithoutAReason(t *testing.T) {
	ours := meshtest.NewRoster(t, "", "gw")
	const second = time.Second
	joining := withSecret("code")
	joining.Security.Cert = ours.Config("gw").Security.Cert
	for name, others := range map[string][]zyretest.Program{
		"nobody is there":           nil,
		"the peer leaves":           {runNodeBetween(ours.Config("gw"), 0, 5*second)},
		"strangers beside a peer":   {runNodeBetween(ours.Config("gw"), 0, 50*second), runNodeBetween(zyre.Config{}, 0, 50*second), runNodeBetween(withSecret("code"), 0, 50*second)},
		"a listed device joins":     {runNodeBetween(ours.Config(meshtest.Owner), 2*second, 20*second), runNodeBetween(joining, 5*second, 10*second)},
		"an invitation comes, goes": {runNodeBetween(ours.Config("gw"), 5*second, 10*second), runNodeBetween(withSecret("code"), 4900*time.Millisecond, 10100*time.Millisecond)},
	} {
		t.Run(name, func(t *testing.T) {
			if name == "strangers beside a peer" || name == "an invitation comes, goes" {
				long.Only(t) // Each passphrase costs a key derivation.
			}
			if during, atEnd := hintsAmong(t, ours.Config(meshtest.Owner), 40*second, others...); during+atEnd != "" {
				t.Errorf("the command says %q", during+atEnd)
			}
		})
	}
}

func TestACommandReportsWhyItLostItsPeers(t *testing.T) {
	ours := meshtest.NewRoster(t, "", "gw")
	gw := ours.Config("gw")
	before := runNodeBetween(gw, 0, 5*time.Second)
	after := runNodeBetween(withKeyring(t, gw), 6*time.Second, 40*time.Second)
	if during, _ := hintsAmong(t, ours.Config(meshtest.Owner), 30*time.Second, before, after); !strings.Contains(during, "was removed") {
		t.Errorf("the command says %q", during)
	}
}

func TestNodesOfTheSameMemberDoNotHideARefusal(t *testing.T) {
	ours := meshtest.NewRoster(t, "", "gw")
	self := ours.Config(meshtest.Owner)
	refusing := runNodeBetween(withKeyring(t, ours.Config("gw")), 0, 9*time.Second)
	_, atEnd := hintsAmong(t, self, 2*time.Second, refusing, runNodeBetween(self, 0, 9*time.Second), runNodeBetween(zyre.Config{}, 0, 9*time.Second))
	if !strings.HasPrefix(atEnd, "found a node at 10.") || !strings.Contains(atEnd, "was removed") || strings.Count(atEnd, "\n") != 1 {
		t.Errorf("the command says %q", atEnd)
	}
}
