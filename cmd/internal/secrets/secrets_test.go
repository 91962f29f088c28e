package secrets

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func writeAll(t *testing.T, names ...string) {
	t.Helper()
	for _, name := range names {
		content := "text"
		if strings.HasSuffix(name, "open/identity") {
			content = strings.Repeat("5a", 32) + "\n" // as a chat writes it
		}
		hosttest.WriteFile(t, name, content)
	}
}

func wantSecret(t *testing.T, s Set, want bool, paths ...string) {
	t.Helper()
	for _, path := range paths {
		if !disk.Exists(path) {
			t.Errorf("%s does not exist", path)
		}
		if got := s.IsSecret(filepath.FromSlash(path)); got != want {
			t.Errorf("%s: IsSecret is %v", path, got)
		}
	}
}

func TestFindCoversFlagsVariablesAndDefaults(t *testing.T) {
	t.Chdir(t.TempDir())
	flags := map[string]string{"secret-file": "pass", "cert": "ann", "swim-key-file": "swim", "web-key": "tls.pem", "state": "."}
	t.Setenv("ZYRE_SECRET_FILE", "overridden")
	t.Setenv("NATS_CREDS", "nats/user")
	t.Setenv("NATS_NKEY", "nats/seed")
	t.Setenv("NATS_KEY", "nats/client.pem")
	secret := []string{
		"pass", "ann_secret", "swim", "tls.pem", "overridden", "nats/user", "nats/seed", "nats/client.pem",
		"open/identity", "open/identity.lock", "open/web-token", "config/chat/open/identity", "config/chat/open/profile.json",
		"config/chat/window.secret", "config/chat/window-all.secret", "config/chat/window-all.secret.damaged",
		"config/publish.key", "config/letters.db", "config/letters.db-wal", "config/publish-2.db", "config/roster/signing.key",
	}
	public := []string{"notes", "ann", "config/publications-1.json", "nats/ca.pem"}
	writeAll(t, slices.Concat(secret, public)...)
	s := Find(Locations{Flag: func(name string) string { return flags[name] }, Config: "config", Roster: "config/roster", Chat: "config/chat"})
	wantSecret(t, s, true, secret...)
	wantSecret(t, s, false, append(public, ".", "nats")...)
	for _, path := range secret {
		if err := os.Link(path, "twin"); err != nil {
			t.Fatal(err)
		}
		if !s.IsSecret("twin") {
			t.Errorf("a hard link to %s is not secret", path)
		}
		os.Remove("twin")
	}
	if !slices.Contains(s.Names(), "tls.pem") || slices.Contains(Set{}.Names(), "tls.pem") {
		t.Errorf("names: %q, and without a set: %q", s.Names(), Set{}.Names())
	}
}

func TestStoredSecretsAreRecognizedAnywhere(t *testing.T) {
	t.Chdir(t.TempDir())
	cert, err := curve.Generate()
	if err == nil {
		err = cert.Save("bob")
	}
	if err != nil {
		t.Fatal(err)
	}
	secret := []string{"mesh/key_secret", "old/open/identity", "old/open/profile.json", "old/open/history.jsonl", "old/open/files/abc"}
	public := []string{"mesh/roster", "old/notes", "top_secret", "app/identity/main.go", "app/profile.json", "docs/identity", "docs/profile.json"}
	writeAll(t, slices.Concat(secret, public)...)
	wantSecret(t, Set{}, true, append(secret, "bob_secret", "mesh", "old/open", "old/open/files")...)
	wantSecret(t, Set{}, false, append(public, "bob", "old", "app")...)

	if err := os.Symlink(filepath.Join("old", "open", "files"), "attachments"); err != nil {
		t.Skip(err)
	}
	wantSecret(t, Set{}, true, "attachments", "attachments/abc")
	t.Chdir("old/open")
	wantSecret(t, Set{}, true, ".", "identity", "files/abc")
}

func TestAFileThatReplacesASecretIsSecret(t *testing.T) {
	t.Chdir(t.TempDir())
	writeAll(t, "pass", "next", "other/pass")
	s := InUse("pass")
	for _, move := range [][2]string{{"pass", "previous"}, {"next", "pass"}} {
		if err := os.Rename(move[0], move[1]); err != nil {
			t.Fatal(err)
		}
	}
	wantSecret(t, s, true, "pass", "previous")
	wantSecret(t, s, false, "other/pass")
}

func TestAGeneratedPassphraseIsRecognizedUnderAnyName(t *testing.T) {
	t.Chdir(t.TempDir())
	const passphrase = "abcde-fghij-klmno-pqrst-uvwxy-2"
	wide := "\xff\xfe" + strings.Join(strings.Split(passphrase+"\r\n", ""), "\x00") + "\x00"
	for name, text := range map[string]string{
		"unix": passphrase + "\n", "bare": passphrase, "notepad": "\ufeff" + passphrase + "\r\n", "powershell": wide,
		"serial": strings.ToUpper(passphrase), "prose": "the passphrase is " + passphrase,
	} {
		hosttest.WriteFile(t, name, text)
	}
	wantSecret(t, Set{}, true, "unix", "bare", "notepad", "powershell")
	wantSecret(t, Set{}, false, "serial", "prose")
}

func TestACopyOfTheSigningKeyIsRecognized(t *testing.T) {
	t.Chdir(t.TempDir())
	seed := strings.Repeat("5a", 32) + "\n"
	hosttest.WriteFile(t, "backup/signing.key", seed)
	hosttest.WriteFile(t, "backup/digest", seed)
	writeAll(t, "slides/signing.key")
	wantSecret(t, Set{}, true, "backup/signing.key")
	wantSecret(t, Set{}, false, "backup", "backup/digest", "slides/signing.key")
}

func TestNamesMatchTheStoredSecrets(t *testing.T) {
	for name, want := range map[string]bool{
		"key_secret": true, "signing.key": true, "publish.key": true, "identity": true, "web-token": true, "letters.db": true,
		"key": false, "roster": false, "slides.key": false,
	} {
		if got := matchesAny(Set{}.Names(), name); got != want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
