// Package meshdir decides which subdirectory of a chat's state directory belongs to a mesh, so that a mesh keeps
// its identity and history, and never gets those of another.
//
// A passphrase or the owner of a roster identifies a mesh. A keyring has no identity: its path and its keys both
// change. Each subdirectory therefore records both, and Choose compares them. The rules are in
// docs/protocols/chat.md.
package meshdir

import (
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/chat/model"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// Open is the subdirectory for an unencrypted mesh without a cluster.
const Open = "open"

// A mesh is what the settings of a node say about its mesh.
type mesh struct {
	cluster  string
	security *zyre.Security // nil for an open mesh
	owner    string         // the key that signs the roster, in hex
	secret   string         // derived from the passphrase, in hex
	own      curve.Key      // zero without a certificate
	list     string         // the absolute path of the keyring or else the known-peers file, or ""
	keys     []curve.Key    // those in list other than own, sorted
}

func meshOf(cfg zyre.Config) (*mesh, error) {
	s := cfg.Security
	m := &mesh{cluster: cfg.Cluster, security: s}
	if s == nil {
		return m, nil
	}
	if s.Cert != nil {
		m.own = s.Cert.PublicKey()
	}
	if s.Secret != "" {
		// It ends up in names and files, so guessing the passphrase from it must be as slow as from network traffic.
		m.secret = fmt.Sprintf("%x", curve.NewMeshSecret(textfile.Passphrase(s.Secret)).Derive("mesh id"))
	}
	if open := hooks.Of(s).OpenRoster; open != nil {
		dir, _ := open().AddressBook().(rosterfile.Dir) // the addresses are stored with the roster
		roster, err := dir.Load()
		if err != nil {
			return nil, err
		}
		m.owner = hex.EncodeToString(roster.Owner)
	}
	return m, m.readList()
}

func (m *mesh) readList() error {
	s := m.security
	switch {
	case m.hasKeyring():
		m.list = absolute(s.Allow)
		listed, err := curve.LoadKeys(s.Allow)
		if err != nil {
			err = fmt.Errorf("must be %q, or a file or directory of public keys: %w", zyre.AllowAny, err)
			return &zyre.ConfigError{Field: "Security.Allow", Err: err}
		}
		for _, l := range listed {
			m.keys = append(m.keys, l.Key)
		}
	case s.Known != "":
		m.list = absolute(s.Known)
		m.keys = knownKeys(s.Known)
	}
	m.keys = sorted(slices.DeleteFunc(m.keys, func(key curve.Key) bool { return key == m.own }))
	return nil
}

// knownKeys returns the keys in a known-peers file. The node creates a missing file, and reports a malformed one.
func knownKeys(path string) (keys []curve.Key) {
	raw, _ := os.ReadFile(path)
	text, _ := textfile.DecodeStored(raw)
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); len(fields) > 1 && fields[0][0] != '#' {
			if key, err := curve.ParseKey(fields[1]); err == nil {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

func sorted(keys []curve.Key) []curve.Key {
	slices.SortFunc(keys, compareKeys)
	return slices.Compact(keys)
}

func compareKeys(a, b curve.Key) int { return slices.Compare(a[:], b[:]) }

// absolute returns path itself if the working directory is unknown.
func absolute(path string) string {
	if abs, err := filepath.Abs(path); err == nil {
		return abs
	}
	return path
}

func (m *mesh) hasKeyring() bool {
	return m.security != nil && m.security.Allow != "" && m.security.Allow != zyre.AllowAny
}

// admission names what decides who may join, apart from the passphrase.
func (m *mesh) admission() string {
	switch s := m.security; {
	case m.owner != "":
		return "roster " + m.owner
	case m.hasKeyring():
		return "keyring"
	case s == nil, s.Allow == "" && s.Secret != "":
		return ""
	case s.Allow == zyre.AllowAny:
		return "any"
	case s.Authorize != nil:
		return "program"
	}
	return "known"
}

// dependsOnList reports whether meshes of this kind differ only in their lists.
func (m *mesh) dependsOnList() bool { return m.hasKeyring() || m.admission() == "known" }

func (m *mesh) kind() string { return hash("kind", m.cluster, m.admission(), m.secret) }

// family is the same for meshes that differ only in their passphrase, or in having one.
func (m *mesh) family() string {
	if m.admission() == "" {
		return hash("family", m.cluster)
	}
	return hash("family", m.cluster, m.admission(), m.own.String())
}

// exactName is a name that no other settings or keys result in. A user gives it to a directory to end a doubt.
func (m *mesh) exactName() string {
	texts := []string{"exact", m.kind(), m.own.String()}
	if m.dependsOnList() {
		texts = append(texts, m.list)
		for _, key := range m.keys {
			texts = append(texts, key.String())
		}
	}
	return hash(texts...)
}

// usualName returns the name under which release 0.5.0 has stored the mesh. Its command and its package chat differ.
func (m *mesh) usualName(isEmbedded bool) string {
	var parts []string
	switch {
	case m.security == nil && m.cluster == "":
		return Open
	case m.security == nil:
	case isEmbedded:
		parts = m.packageParts()
	default:
		parts = m.commandParts()
	}
	return hash(strings.Join(parts, "\n"), m.cluster)
}

func (m *mesh) packageParts() (parts []string) {
	s := m.security
	if m.secret != "" {
		parts = append(parts, "secret "+m.secret)
	}
	if s.Allow != "" {
		parts = append(parts, "allow "+filepath.Base(s.Allow))
	}
	if isListed := m.owner != "" || m.hasKeyring(); isListed && s.Cert != nil {
		parts = append(parts, "member "+m.own.String())
	}
	if len(parts) == 0 {
		return []string{"encrypted"}
	}
	return parts
}

func (m *mesh) commandParts() (parts []string) {
	s := m.security
	if m.owner != "" {
		parts = append(parts, "roster "+m.owner)
	}
	if m.secret != "" {
		parts = append(parts, "secret "+m.secret)
	}
	if s.Allow == zyre.AllowAny {
		parts = append(parts, "allow any")
	}
	if m.hasKeyring() {
		parts = append(parts, "keys "+absolute(s.Allow))
	}
	if s.Known != "" {
		parts = append(parts, "keys "+absolute(s.Known))
	}
	if hasList := s.Allow != "" || s.Known != ""; hasList && s.Cert != nil {
		parts = append(parts, "cert "+m.own.String())
	}
	return parts
}

// hash returns 32 hex digits.
func hash(texts ...string) string { return model.HashOf(texts).String() }
