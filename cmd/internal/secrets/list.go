package secrets

import (
	"os"
	"path/filepath"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
)

// This file lists everything secret that the program stores or is given. Add any new secret here.

// Kinds describes the secrets to users.
const Kinds = "roster directories, keys, passphrases, tokens, letter boxes and chat state"

// A source is a flag, and the variable that may replace it, whose value locates a secret.
type source struct {
	flag     string
	variable string
	// expand returns the paths of the secrets. If it is nil, the value is the only path.
	expand func(value string) []string
}

var sources = []source{
	{flag: "roster", variable: "ZYRE_ROSTER"},
	{flag: "cert", variable: "ZYRE_CERT", expand: secretKeyFile},
	{flag: "secret-file", variable: "ZYRE_SECRET_FILE"},
	{flag: "swim-key-file"},
	{flag: "state", expand: chatState},
	{flag: "web-key"},
	{flag: "box"},
	{flag: "http-token-file"},
	{flag: "password-file"},
	{flag: "creds", variable: "NATS_CREDS"},
	{flag: "nkey", variable: "NATS_NKEY"},
	{flag: "tlskey", variable: "NATS_KEY"},
}

// The names of the files in which the program stores secrets. A * stands for any text.
var (
	boxNames    = []string{formats.DefaultBox + "*", "publish-*.db*"}
	configNames = append([]string{formats.PublisherKey}, boxNames...) // in Locations.Config
	keyNames    = []string{"*_secret", formats.PublisherKey}          // certificates with a secret key
	rosterNames = []string{formats.RosterSigningKey}                  // in addition to the certificate
	chatNames   = []string{formats.ChatIdentity, formats.ChatHistory, formats.ChatLink, formats.ChatWindow}
	// passphraseNames include temporary files and damaged copies.
	passphraseNames = []string{formats.ChatPassphrase + "*", formats.ChatPassphrases + "*"}
	tokenNames      = []string{"*" + formats.TokenSuffix} // of the log's page
	// customaryNames are those that the manual and the NATS tools suggest for files that users name.
	customaryNames = []string{"*.secret", "*.creds", "*.nk"}
)

// Locations tell Find where a command's secrets are. Paths may be empty, and need not exist.
type Locations struct {
	Flag   func(name string) string // returns the value of a flag, or "" if the command has no such flag
	Config string                   // the program's configuration directory
	Roster string                   // the default of --roster
	Chat   string                   // the default of --state
}

// Find returns the secrets that exist now. It includes those of a variable or a default that a flag
// overrides, because they are still secret.
func Find(at Locations) Set {
	var given, stored []string
	for _, src := range sources {
		for _, value := range []string{at.Flag(src.flag), console.ExpandHome(os.Getenv(src.variable))} {
			switch {
			case value == "":
			case src.expand == nil:
				given = append(given, value)
			default:
				stored = append(stored, src.expand(value)...)
			}
		}
	}
	isInConfig := func(path string) bool { return matchesAny(configNames, filepath.Base(path)) }
	stored = slices.Concat(stored, []string{at.Roster}, chatState(at.Chat), children(at.Config, isInConfig))
	s := InUse(slices.Concat(given, stored)...)
	for _, path := range given {
		if info, err := os.Stat(path); err == nil && !info.IsDir() {
			s.givenNames = append(s.givenNames, filepath.Base(path))
		}
	}
	return s
}

// Names returns patterns for the names of secret files, for a browser, which cannot see where a file comes
// from. A * stands for any text. The zero Set returns only names that reveal nothing about this machine.
func (s Set) Names() []string {
	names := slices.Concat(configNames, keyNames, rosterNames, chatNames, tokenNames, customaryNames, s.givenNames)
	slices.Sort(names)
	return slices.Compact(names)
}
