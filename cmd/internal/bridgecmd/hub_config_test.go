package bridgecmd

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

// editors imitates the ways in which programs save a text file.
var editors = map[string]func(string) string{
	"as it is": func(text string) string { return text },
	"Notepad":  func(text string) string { return "\ufeff" + strings.ReplaceAll(strings.TrimSpace(text), "\n", "\r\n") },
	"pasted":   func(text string) string { return "  " + strings.ReplaceAll(text, "\n", " \n  ") },
	"PowerShell": func(text string) string {
		encoded, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text)))
		return string(encoded)
	},
}

// writeFiles writes hub.conf and users.conf into a new directory, and returns the path of the first.
func writeFiles(t *testing.T, hub, users string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{"hub.conf": hub, "users.conf": users} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return filepath.Join(dir, "hub.conf")
}

func TestConfigFileEncodings(t *testing.T) {
	const users = "users: [{user: a, password: \"ü; include x\"}]\n"
	for _, c := range []struct{ hub, users string }{
		{"# It's not; include missing.conf\nport: 5\nauthorization {\ninclude users.conf\n}\n", users},
		{"authorization { include \"users.conf\" }, port: 5\n", users},
		{"port: 5; include './users.conf'; # the users\n", "{\nauthorization {" + users + "}\n}\n"},
	} {
		for hubName, saveHub := range editors {
			for usersName, saveUsers := range editors {
				opts, err := readConfig(writeFiles(t, saveHub(c.hub), saveUsers(c.users)))
				if err != nil || opts.Port != 5 || len(opts.Users) != 1 || opts.Users[0].Password != "ü; include x" {
					t.Errorf("%q, %s and %s: %v", c.hub, hubName, usersName, err)
				}
			}
		}
	}
}

func TestAConfigThatIsNotTextIsRefused(t *testing.T) {
	for _, users := range []string{"# M\xfcller\n", "#\x00\n\x00"} {
		_, err := readConfig(writeFiles(t, "include users.conf\n", users))
		if err == nil || !strings.Contains(err.Error(), "users.conf") || !strings.Contains(err.Error(), "save the file as UTF-8") {
			t.Errorf("%q: %v", users, err)
		}
	}
}

func TestConfigErrorsShowLocationButNoPassword(t *testing.T) {
	t.Setenv("ODD", "{secret")
	for _, fault := range []string{
		"authorization { user: a, password: secret ßsecret }",
		"authorization { user: a, password: x,secret secret }",
		"authorization { user: a, password: $secret }",
		"authorization { user: a, password: $ODD }",
		`authorization { user: a, password: "secret\ß" }`,
		`authorization { user: a, password: "secret\xß" }`,
		"authorization { user: a, password: 777 }",
		"authorization { users: [secret] }",
		"authorization { users: {user: a, password: secret} }",
		`leafnodes { remotes: [{url: "nats://a:secret/secret@hub"}] }`,
		`cluster { routes: ["nats://a:secret%ß@hub"] }`,
	} {
		for _, save := range []string{"as it is", "Notepad"} {
			_, err := readConfig(writeFiles(t, "port: 5\n\ninclude users.conf\n", editors[save]("# users\n"+fault+"\n")))
			if err == nil || !strings.Contains(err.Error(), "users.conf:2: ") {
				t.Errorf("%s, %s: got %v", fault, save, err)
				continue
			}
			_, reason, _ := strings.Cut(err.Error(), "users.conf:2: ")
			if strings.Contains(reason, "secret") || strings.Contains(reason, "ß") || strings.HasPrefix(reason, "777") {
				t.Errorf("%s, %s: got %v", fault, save, err)
			}
		}
	}
}

func TestFilesThatIncludeEachOther(t *testing.T) {
	if _, err := readConfig(writeFiles(t, "include users.conf\n", "include hub.conf\n")); err == nil || !strings.Contains(err.Error(), "form a cycle") {
		t.Errorf("got %v", err)
	}
}

func TestMisspelledFieldIsNamed(t *testing.T) {
	if _, err := readConfig(writeFiles(t, "port: 5\nlisten_at: x\n", "")); err == nil || !strings.Contains(err.Error(), `hub.conf:2: unknown field "listen_at"`) {
		t.Errorf("got %v", err)
	}
}
