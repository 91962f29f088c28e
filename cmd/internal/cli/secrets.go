package cli

import (
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
)

// Secrets returns the secrets that the command's flags, the environment and the default locations
// currently refer to.
func (f *MeshFlags) Secrets() secrets.Set {
	at := secrets.Locations{Flag: f.security.flagValue, Roster: DefaultRoster(), Chat: DefaultChatState()}
	if key, err := publisherKeyPath(); err == nil {
		at.Config = filepath.Dir(key)
	}
	return secrets.Find(at)
}

// flagValue returns the value of any flag of the command, or "" if there is no such flag.
func (f *SecurityFlags) flagValue(name string) string {
	if flag := f.flags.Lookup(name); flag != nil {
		return flag.Value.String()
	}
	return ""
}

func publisherKeyPath() (string, error) {
	dir, err := os.UserConfigDir()
	return filepath.Join(dir, "zyre", "publish.key"), err
}
