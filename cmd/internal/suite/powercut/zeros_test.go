//go:build long

package powercut

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

// A file that establishes trust is never replaced or set aside, so every start fails the same way.
func TestDamagedCredentialsFailClosed(t *testing.T) {
	dir := t.TempDir()
	path := func(name string) string { return filepath.Join(dir, name) }
	memberDir := rosterfile.Dir(path("member"))
	check.NoError(t, memberDir.Init("owner"))
	cert, err := curve.Generate()
	check.NoError(t, err)
	check.NoError(t, cert.Save(path("key")))
	_, err = zyre.LoadID(path("id"))
	check.NoError(t, err)
	hosttest.WriteFile(t, path("keyring"), cert.PublicKey().String()+" ann\n")
	hosttest.WriteFile(t, path("known"), strings.Repeat("A", 32)+" "+cert.PublicKey().String()+" ann\n")

	openMember := func() error { _, _, err := memberDir.Open(); return err }
	for _, c := range []struct {
		file, advice string
		mayBeEmpty   bool // users and earlier releases create it empty
		open         func() error
	}{
		{"id", "remove the file", false, func() error { _, err := zyre.LoadID(path("id")); return err }},
		{"key_secret", "restore it", false, func() error { _, err := curve.Load(path("key_secret")); return err }},
		{"keyring", "restore it", true, func() error { _, err := curve.LoadKeys(path("keyring")); return err }},
		{"known", "or remove it", true, func() error { return startWithKnown(t, path("known")) }},
		{"member/roster", "another member", false, openMember},
		{"member/owner", "restore it", false, openMember},
		{"member/key_secret", "restore it", false, openMember},
		{"member/signing.key", "restore it", false, func() error {
			_, err := memberDir.Try(func(*rosterfile.Content) error { return nil })
			return err
		}},
	} {
		intact, err := os.ReadFile(path(c.file))
		check.NoError(t, err)
		half := len(intact) / 2
		zeroTail := append(bytes.Clone(intact[:half]), make([]byte, len(intact)-half)...)
		for _, damaged := range [][]byte{make([]byte, len(intact)), zeroTail, nil} {
			if damaged == nil && c.mayBeEmpty {
				continue
			}
			hosttest.WriteFile(t, path(c.file), string(damaged))
			for range 2 {
				err := c.open()
				if err == nil || damaged != nil && !strings.Contains(err.Error(), c.advice) {
					t.Errorf("%s with %.20q: got %v, want an error with %q", c.file, damaged, err, c.advice)
				}
			}
			hosttest.AwaitFile(t, path(c.file), string(damaged))
		}
		hosttest.WriteFile(t, path(c.file), string(intact))
		check.NoError(t, c.open())
	}
}

func startWithKnown(t *testing.T, path string) error {
	node, err := zyre.Start(t.Context(), zyre.Config{
		Interface: "lo", BeaconPort: -1, Listen: "127.0.0.1:0", Logger: slog.New(slog.DiscardHandler),
		Security: &zyre.Security{Known: path},
	})
	if err != nil {
		return err
	}
	return node.Close(t.Context())
}
