package secrets

import (
	"bytes"
	"crypto/ed25519"
	"encoding/hex"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
)

const (
	// maxCert limits how much of a file is read to check whether it is a key, in bytes.
	maxCert = 1 << 20
	// The size of a file with a generated passphrase, in bytes. The largest is in UTF-16, with a blank line.
	minPassphraseFile = 31
	maxPassphraseFile = 72
)

// IsStored reports whether path, which info describes, is a secret that the program has stored for any
// mesh, whether or not this command uses it. That is a roster directory or a secret key in one, a chat's
// state, passphrases or any part of them, a letter box, a generated passphrase, or a signing key, a secret certificate or the token of a
// log's page under its usual name.
func IsStored(path string, info fs.FileInfo) bool {
	return isInChatState(filepath.Dir(path)) || isStoredItself(path, info)
}

// isInChatState reports whether the entries of dir are part of a chat's state.
func isInChatState(dir string) bool {
	// Attachments are one level further down. The system resolves "..", because dir may be a link.
	return isChatState(dir) || isChatState(dir+string(filepath.Separator)+"..")
}

// isStoredItself is the part of IsStored that differs between the entries of one directory.
func isStoredItself(path string, info fs.FileInfo) bool {
	if info.IsDir() {
		return isRoster(rosterfile.Dir(path)) || isChatState(path)
	}
	return isRosterKey(path) || isSigningKey(path, info) || isSecretCert(path, info) || isBoxFile(path, info) ||
		isChatPassphrase(path) || isPageToken(path) || isGeneratedPassphrase(path, info)
}

// isGeneratedPassphrase recognizes the file of "zyre keygen --passphrase" under any name, however an editor has saved it.
func isGeneratedPassphrase(path string, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() || info.Size() < minPassphraseFile || info.Size() > maxPassphraseFile {
		return false
	}
	text, err := textfile.Bytes(path, maxPassphraseFile, textfile.Anyone)
	return err == nil && textfile.IsGenerated(textfile.Passphrase(string(text)))
}

func isPageToken(path string) bool { return matchesAny(tokenNames, filepath.Base(path)) }

func isChatPassphrase(path string) bool { return matchesAny(passphraseNames, filepath.Base(path)) }

func isRoster(dir rosterfile.Dir) bool {
	return slices.ContainsFunc(dir.SecretFiles(), disk.Exists) && dir.IsMember()
}

// isRosterKey ignores case, as the file systems of Windows and macOS do.
func isRosterKey(path string) bool {
	dir := rosterfile.Dir(filepath.Dir(path))
	isPath := func(key string) bool { return strings.EqualFold(key, filepath.Clean(path)) }
	return slices.ContainsFunc(dir.SecretFiles(), isPath) && dir.IsMember()
}

// isSigningKey recognizes a copy of a roster's signing key, such as a backup. Its content is only a seed
// in hexadecimal, so it also needs the usual name.
func isSigningKey(path string, info fs.FileInfo) bool {
	return info.Mode().IsRegular() && matchesAny(rosterNames, filepath.Base(path)) && containsSeed(path)
}

// containsSeed reports whether a regular file consists of 32 bytes in hexadecimal.
func containsSeed(path string) bool {
	text, err := textfile.Bytes(path, maxCert, textfile.Anyone)
	if err != nil {
		return false
	}
	defer clear(text)
	seed, err := hex.AppendDecode(nil, bytes.TrimSpace(text))
	defer clear(seed)
	return err == nil && len(seed) == ed25519.SeedSize
}

func isSecretCert(path string, info fs.FileInfo) bool {
	if !info.Mode().IsRegular() || !matchesAny(keyNames, filepath.Base(path)) {
		return false
	}
	text, err := textfile.Bytes(path, maxCert, textfile.Anyone)
	if err != nil {
		return false
	}
	defer clear(text)
	cert, err := curve.ParseCert(text)
	return err == nil && cert.HasSecret()
}

// isChatState reports whether dir is a chat's directory for one mesh. Users may keep other files next to
// such a directory, so the directory of --state is not secret as a whole.
func isChatState(dir string) bool {
	prefix := dir + string(filepath.Separator) // Join would remove a ".."
	identity, err := os.Stat(prefix + formats.ChatIdentity)
	if err != nil || !identity.Mode().IsRegular() {
		return false
	}
	if disk.Exists(prefix + formats.ChatIdentity + ".lock") {
		return true
	}
	// A backup may lack the lock. Other programs use these two names too.
	return disk.Exists(prefix+formats.ChatProfile) && containsSeed(prefix+formats.ChatIdentity)
}

// chatState returns the directories that chats have created in the directory of --state, and their
// entries, to which there may be hard links. It also returns the passphrases that a window has saved there.
func chatState(state string) []string {
	paths := children(state, isChatPassphrase)
	for _, dir := range children(state, isChatState) {
		paths = append(paths, dir)
		paths = append(paths, children(dir, disk.Exists)...)
	}
	return paths
}

// secretKeyFile returns the file from which curve.Load reads the secret key of a certificate.
func secretKeyFile(cert string) []string {
	if disk.Exists(cert + "_secret") {
		return []string{cert + "_secret"}
	}
	return []string{cert}
}

// children returns the paths of the entries of a directory that match.
func children(dir string, matches func(path string) bool) (paths []string) {
	entries, _ := os.ReadDir(dir) // what cannot be listed is not sent either
	for _, entry := range entries {
		if path := filepath.Join(dir, entry.Name()); matches(path) {
			paths = append(paths, path)
		}
	}
	return paths
}

func matchesAny(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		matches, _ := filepath.Match(pattern, strings.ToLower(name)) // the patterns are valid
		return matches
	})
}
