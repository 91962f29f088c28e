package cli

import (
	"os"
	"path/filepath"

	"github.com/zyremesh/go-zyre/curve"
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
