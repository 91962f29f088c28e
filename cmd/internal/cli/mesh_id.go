package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// DefaultChatState returns the chat's directory if --state is not set, or "" if the user has no configuration
// directory. Tests replace it to protect the developer's own chat.
var DefaultChatState = func() string {
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "zyre", "chat")
}

// MayUseDesktop allows the chat to use the registry of Windows, launchd on macOS, and the notifications of
// both. Tests turn it off, because no environment variable redirects those.
var MayUseDesktop = true

// MeshID returns a string that identifies a secure mesh, or "" for an open mesh. It stays the same when
// members come and go. s is the security that Config has returned.
func (f *MeshFlags) MeshID(s *zyre.Security) (string, error) {
	if s == nil {
		return "", nil
	}
	var parts []string
	if dir := f.security.usedRoster; dir != "" {
		r, err := rosterfile.Dir(dir).Load()
		if err != nil {
			return "", err
		}
		parts = append(parts, fmt.Sprintf("roster %x", []byte(r.Owner)))
	}
	if s.Secret != "" {
		// The result is visible as a directory name, so guessing the passphrase from it must be as slow as from network traffic.
		parts = append(parts, fmt.Sprintf("secret %x", curve.NewMeshSecret(textfile.Passphrase(s.Secret)).Derive("mesh id")))
	}
	if s.Allow == zyre.AllowAny {
		parts = append(parts, "allow any")
	}
	for _, list := range []string{s.Allow, s.Known} {
		if list == "" || list == zyre.AllowAny {
			continue
		}
		path, err := filepath.Abs(list)
		if err != nil {
			return "", err
		}
		parts = append(parts, "keys "+path)
	}
	if hasList := s.Allow != "" || s.Known != ""; hasList && s.Cert != nil {
		parts = append(parts, "cert "+s.Cert.PublicKey().String())
	}
	return strings.Join(parts, "\n"), nil
}

// NameOfKey returns the name that a keyring has for the node's key, or fallback. With a roster it
// returns "", because the node then uses its member's name. s is the security that Config has
// returned.
func (f *MeshFlags) NameOfKey(s *zyre.Security, fallback string) string {
	if f.security.usedRoster != "" {
		return ""
	}
	if s == nil || s.Cert == nil || s.Allow == "" || s.Allow == zyre.AllowAny {
		return fallback
	}
	keys, _ := curve.LoadKeys(s.Allow) // Config has reported the error
	for _, listed := range keys {
		if listed.Key == s.Cert.PublicKey() && listed.Name != "" {
			return listed.Name
		}
	}
	return fallback
}
