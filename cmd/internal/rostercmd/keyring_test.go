package rostercmd

import (
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// keyPairs generates a certificate for each name in a new directory.
func keyPairs(t *testing.T, names ...string) (dir string, public map[string]string) {
	t.Helper()
	dir, public = t.TempDir(), map[string]string{}
	for _, name := range names {
		code, stdout, stderr := clitest.Execute(t, "", "keygen", filepath.Join(dir, name), "--name", name)
		if code != cli.ExitOK || stderr != "" {
			t.Fatalf("keygen: exit code %d, %s", code, stderr)
		}
		public[name] = strings.TrimSpace(stdout)
		if c, err := curve.Load(filepath.Join(dir, name)); err != nil || c.String() != public[name] || c.Metadata("name") != name {
			t.Fatalf("keygen printed %q and wrote %v, %v", stdout, c, err)
		}
	}
	return dir, public
}

// must runs a command that must succeed, and returns its output.
func mustRun(t *testing.T, args ...string) string {
	t.Helper()
	code, stdout, stderr := clitest.Execute(t, "", args...)
	if code != cli.ExitOK {
		t.Fatalf("%q: exit code %d, %s", args, code, stderr)
	}
	return stdout
}

func TestKeyringFilesAndDirectories(t *testing.T) {
	dir, public := keyPairs(t, "alice", "bob")
	keyDir := filepath.Join(dir, "folder")
	if err := os.Mkdir(keyDir, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, ring := range []string{filepath.Join(dir, "file"), keyDir} {
		mustRun(t, "keyring", "allow", ring, filepath.Join(dir, "alice"))
		mustRun(t, "keyring", "allow", ring, public["bob"], "robert")
		mustRun(t, "keyring", "allow", ring, public["bob"], "again")
		want := public["alice"] + " alice\n" + public["bob"] + " robert\n"
		if got := mustRun(t, "keyring", "list", ring); got != want {
			t.Errorf("list\n%swant\n%s", got, want)
		}
		mustRun(t, "keyring", "revoke", ring, "robert")
		if got := mustRun(t, "keyring", "list", "--json", ring); got != `{"type":"KEY","key":"`+public["alice"]+`","name":"alice"}`+"\n" {
			t.Errorf("after one was revoked: %s", got)
		}
		mustRun(t, "keyring", "revoke", ring, public["alice"])
		if got := mustRun(t, "keyring", "list", ring); got != "" {
			t.Errorf("after all were revoked: %s", got)
		}
		code, _, stderr := clitest.Execute(t, "", "keyring", "revoke", ring, public["alice"])
		if code != cli.ExitFailure || !strings.Contains(stderr, "contains no key or name") {
			t.Errorf("revoked twice: exit code %d, %s", code, stderr)
		}
	}
}

func TestKeyringKeepsCommentsAndReadsCertificates(t *testing.T) {
	dir, public := keyPairs(t, "alice", "bob")
	ring := filepath.Join(dir, "ring")
	text := "# friends\n" + public["alice"] + " alice\n\n# and bob\n" + public["bob"] + "\n"
	if err := os.WriteFile(ring, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	mustRun(t, "keyring", "revoke", ring, filepath.Join(dir, "bob"))
	if got, _ := os.ReadFile(ring); string(got) != "# friends\n"+public["alice"]+" alice\n\n# and bob\n" {
		t.Errorf("left\n%s", got)
	}
	// If the keyring is a certificate, adding a key turns it into a list.
	mustRun(t, "keyring", "allow", filepath.Join(dir, "alice"), public["bob"])
	if got := mustRun(t, "keyring", "list", filepath.Join(dir, "alice")); got != public["alice"]+" alice\n"+public["bob"]+"\n" {
		t.Errorf("a certificate and one more: %s", got)
	}
}

// If a name is also the name of a file, revoke removes the key in the file and every key with
// that name.
func TestRevokeAcceptsANameAndAFile(t *testing.T) {
	dir, public := keyPairs(t, "bob", "new")
	t.Chdir(dir)
	mustRun(t, "keyring", "allow", "ring", "bob")
	mustRun(t, "keyring", "allow", "ring", "new", "bob")
	code, _, stderr := clitest.Execute(t, "", "keyring", "revoke", "ring", "bob")
	if code != cli.ExitOK || !strings.Contains(stderr, public["bob"]) || !strings.Contains(stderr, public["new"]) {
		t.Errorf("exit code %d, %s", code, stderr)
	}
	if got := mustRun(t, "keyring", "list", "ring"); got != "" {
		t.Errorf("left:\n%s", got)
	}
}

// revoke keeps the mode of a keyring and a symbolic link to it. It also reads lists that
// Notepad has saved.
func TestRevokeKeepsLinksAndModes(t *testing.T) {
	dir, public := keyPairs(t, "alice", "bob")
	t.Chdir(dir)
	text := "\ufeff" + public["alice"] + "\talice\r\n" + public["bob"] + " bob"
	if err := errors.Join(os.WriteFile("real", []byte(text), 0o600), os.Chmod("real", 0o644)); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("real", "ring"); err != nil {
		t.Skip("no symbolic links here: ", err)
	}
	mustRun(t, "keyring", "revoke", "ring", "bob")
	if got := mustRun(t, "keyring", "list", "real"); got != public["alice"]+" alice\n" {
		t.Errorf("the file has\n%s", got)
	}
	link, err := os.Lstat("ring")
	if err != nil || link.Mode()&os.ModeSymlink == 0 {
		t.Errorf("the link became %v, %v", link.Mode(), err)
	}
	if info, err := os.Stat("real"); err != nil || runtime.GOOS != "windows" && info.Mode() != 0o644 {
		t.Errorf("the file has mode %v, %v", info.Mode(), err)
	}
}

func TestKeysThatLookLikeFlags(t *testing.T) {
	const key = "-Gf!OSbS1^17wdHhCt:APq@x%TF.+0}S*VBXiu6["
	ring := filepath.Join(t.TempDir(), "ring")
	mustRun(t, "keyring", "allow", ring, key, "dash")
	mustRun(t, "keyring", "allow", ring, "--", key)
	if got := mustRun(t, "keyring", "list", ring); got != key+" dash\n" {
		t.Errorf("list %q", got)
	}
	mustRun(t, "keyring", "revoke", ring, key)
}

func TestKeyCommandErrors(t *testing.T) {
	dir, _ := keyPairs(t, "alice")
	alice, keyDir := filepath.Join(dir, "alice"), t.TempDir()
	for _, tt := range []struct {
		code int
		want string
		args []string
	}{
		{cli.ExitFailure, "exists", []string{"keygen", alice}},
		{cli.ExitUsage, "--name", []string{"keygen", filepath.Join(dir, "new"), "--name", "two\nlines"}},
		{cli.ExitUsage, "neither a file nor a key", []string{"keyring", "allow", "ring", "nobody"}},
		{cli.ExitUsage, "requires a subcommand: list, allow or revoke", []string{"keyring"}},
		{cli.ExitUsage, "cannot be used as a file name", []string{"keyring", "allow", keyDir, alice, "../alice"}},
		{cli.ExitUsage, "control", []string{"keyring", "allow", filepath.Join(dir, "ring"), alice, "a\nb"}},
		{cli.ExitFailure, syscall.ENOENT.Error(), []string{"keyring", "list", filepath.Join(dir, "none")}},
		{cli.ExitFailure, "line 1", []string{"keyring", "allow", writeFile(t, "junk", 0o600), alice}},
		{cli.ExitUsage, "--allow, --secret-file or --known", []string{"peers", "--cert", alice}},
		{cli.ExitUsage, "--cert", []string{"peers", "--cert", filepath.Join(dir, "none"), "--allow", "any"}},
		{cli.ExitUsage, "has no secret key", []string{"peers", "--cert", publicOnly(t, alice), "--allow", "any"}},
		{cli.ExitUsage, "--allow", []string{"peers", "--allow", filepath.Join(dir, "none")}},
		{cli.ExitUsage, "--secret-file", []string{"peers", "--secret-file", filepath.Join(dir, "none")}},
		{cli.ExitUsage, "is empty", []string{"peers", "--secret-file", writeFile(t, "\n", 0o600)}},
		{cli.ExitUsage, "larger than 4096", []string{"peers", "--secret-file", writeFile(t, strings.Repeat("x", 5000), 0o600)}},
		{cli.ExitUsage, "|key", []string{"peers", "--allow", "any", "--peer", "tcp://h:1"}},
		{cli.ExitUsage, "no Security", []string{"peers", "--peer", "tcp://h:1|key"}},
		{cli.ExitUsage, "40", []string{"peers", "--allow", "any", "--peer", "tcp://h:1|key"}},
		{cli.ExitUsage, "|key", []string{"gossip", "show", "--allow", "any", "tcp://h:1"}},
		{cli.ExitUsage, "|key", []string{"gossip", "serve", "--allow", "any", "--connect", "tcp://h:1"}},
	} {
		code, _, stderr := clitest.Execute(t, "", tt.args...)
		if code != tt.code || !strings.Contains(stderr, tt.want) {
			t.Errorf("%q: exit code %d, %s", tt.args, code, stderr)
		}
	}
	if runtime.GOOS != "windows" {
		code, _, stderr := clitest.Execute(t, "", "peers", "--secret-file", writeFile(t, "secret", 0o644))
		if code != cli.ExitUsage || !strings.Contains(stderr, "chmod 600") {
			t.Errorf("open file: exit code %d, %s", code, stderr)
		}
	}
}

func writeFile(t *testing.T, text string, mode os.FileMode) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), mode); err != nil {
		t.Fatal(err)
	}
	return path
}

// publicOnly copies the public half of a certificate to a new file.
func publicOnly(t *testing.T, cert string) string {
	t.Helper()
	text, err := os.ReadFile(cert)
	if err != nil {
		t.Fatal(err)
	}
	return writeFile(t, string(text), 0o644)
}

func TestSecureNodesConnectFromTheCommandLine(t *testing.T) {
	t.Parallel()
	dir, _ := keyPairs(t, "alice", "bob", "eve")
	ring := filepath.Join(dir, "ring")
	mustRun(t, "keyring", "allow", ring, filepath.Join(dir, "alice"))
	mustRun(t, "keyring", "allow", ring, filepath.Join(dir, "bob"))
	args := clitest.OnLoopback(clitest.Port(t), "listen", "--json", "--allow", ring)
	as := func(name string) *clitest.Command {
		return clitest.Start(t, nil, append(args[:len(args):len(args)], "--name", name, "--cert", filepath.Join(dir, name))...)
	}
	alice, bob, eve := as("alice"), as("bob"), as("eve")
	alice.Want(`"name":"bob"`)
	bob.Want(`"name":"alice"`)
	mustRun(t, "keyring", "revoke", ring, "bob")
	alice.Want(`"reason":"revoked"`)
	for who, r := range map[string]*clitest.Command{"alice": alice, "bob": bob, "eve": eve} {
		r.Interrupt()
		if who == "eve" && strings.Contains(r.Stdout.String(), "ENTER") || strings.Contains(r.Stdout.String(), `"name":"eve","headers"`) {
			t.Errorf("%s: %s", who, r.Stdout)
		}
	}
}

func TestSecretFilesFromTheCommandLine(t *testing.T) {
	t.Parallel()
	secret := writeFile(t, "five random words or more\r\n", 0o600)
	args := clitest.OnLoopback(clitest.Port(t), "listen", "--json")
	one := clitest.Start(t, nil, append(args[:len(args):len(args)], "--secret-file", secret)...)
	two := clitest.Start(t, nil, append(args[:len(args):len(args)], "--secret-file", writeFile(t, "five random words or more", 0o600))...)
	one.Want("ENTER")
	two.Want("ENTER")
}

func TestKeygenMakesPassphrases(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "mesh.secret")
	if printed := mustRun(t, "keygen", "--passphrase", file); printed != "" {
		t.Errorf("the secret is printed too: %q", printed)
	}
	text, err := os.ReadFile(file)
	if err != nil || len(text) != len("abcde-abcde-abcde-abcde-abcde-a\n") {
		t.Errorf("%q, %v", text, err)
	}
	if printed := mustRun(t, "keygen", "--passphrase"); len(printed) != len(text) || printed == string(text) {
		t.Errorf("the next one is %q", printed)
	}
	code, _, stderr := clitest.Execute(t, "", "keygen", "--passphrase", file)
	if code != cli.ExitFailure || !strings.Contains(stderr, "exists") {
		t.Errorf("the file is there: exit code %d, %s", code, stderr)
	}
	mustRun(t, "peers", "--secret-file", file, "--interface", "lo", "--port", clitest.Port(t), "--wait", "10ms")
}

func TestTildeIsExpandedExceptInNames(t *testing.T) {
	home, _ := keyPairs(t, "bob")
	hosttest.SetHome(t, home)
	mustRun(t, "keyring", "allow", "~/friends", "~/bob", "~")
	if list := mustRun(t, "keyring", "list", filepath.Join(home, "friends")); !strings.Contains(list, "~") {
		t.Errorf("the keyring has %q", list)
	}
	mustRun(t, "keyring", "revoke", "~/friends", "~")
}
