package outfile

import (
	"cmp"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/internal/disk"
)

// sideSuffixes turn the name of a store into those of its side files.
var sideSuffixes = []string{
	"-wal", "-shm", "-journal", "-spool", "-rotate", "-page.token", ".lock", ".post.lock", ".id", ".error", ".new",
	".damaged", ".damaged-latest", ".recovering", "_secret",
}

// A place is a set of patterns for slash-separated paths in lower case, relative to a directory.
type place struct {
	patterns []string
	// isIn reports whether the patterns apply to a directory. If it is nil, they apply to all.
	isIn func(dir string) bool
	kind Kind
}

// maxDepth is the number of elements in the longest pattern.
const maxDepth = 3

var places = []place{
	{[]string{".filemq/*", ".filemq/*/*", ".senders", ".chat-received", ".zyre-results"}, nil, fileState},
	{[]string{".publications-[0-9]", ".results-[0-9]"}, nil, rolloutData},
	{[]string{"zyre/publications-[0-9].json", "zyre/rollouts-[0-9]/*", "zyre/rollout-locks/*"}, nil, rolloutData},
	{[]string{"zyre/digests-[0-9]/*"}, nil, fileState},
	{[]string{"zyre/snapshots/*.writes-[0-9]"}, nil, testerState},
	{[]string{"zyre/chat/last-run.json", "zyre/chat/login-profile.json", "autostart/zyre-chat-*", "launchagents/zyre-chat-*"}, nil, chatState},
	{[]string{secrets.ChatPassphrase, secrets.ChatPassphrases, "*-page.token"}, nil, secret},
	{[]string{"roster", "owner", "key", "key_secret", "signing.key", "unconfirmed", ".invitations", ".addresses"}, isRosterDir, rosterState},
	{[]string{
		"identity", "profile.json", "mesh.json", "window.json", "notify.json", "history.jsonl", "web-token", "letters.db",
		"files/*", "archive/*", "archive/files/*",
	}, isChatDir, chatState},
}

func isRosterDir(dir string) bool { return isSecretDirWith(dir, "key_secret") }

func isChatDir(dir string) bool { return isSecretDirWith(dir, "identity") }

// isSecretDirWith reports whether dir is a roster directory or a chat's state, and contains name.
func isSecretDirWith(dir, name string) bool {
	info, err := os.Stat(dir)
	return err == nil && disk.Exists(filepath.Join(dir, name)) && secrets.IsStored(dir, info)
}

// kindOf returns the kind of stored file that a write to name would replace, or Other.
func kindOf(name string) (Kind, error) {
	if kind, err := kindOfContent(name); kind != Other || err != nil {
		return kind, err
	}
	if _, err := os.Stat(name); err == nil && !isRegular(name) {
		return Other, nil
	}
	target := resolve(name)
	if isRegular(target) && (disk.Exists(target+"-wal") || disk.Exists(target+"-spool")) {
		return database, nil // Its header is damaged or not yet written.
	}
	// A store may be a link, so both ends count.
	return cmp.Or(kindOfPlace(name), kindOfPlace(target), kindOfSideFile(name), kindOfSideFile(target)), nil
}

// kindOfPlace returns the kind of file that the program keeps at name, whether or not it exists.
func kindOfPlace(name string) Kind {
	dir, err := filepath.Abs(name)
	if err != nil {
		return Other
	}
	relative := ""
	for range maxDepth {
		relative = path.Join(strings.ToLower(filepath.Base(dir)), relative)
		dir = filepath.Dir(dir)
		matches := func(pattern string) bool {
			ok, _ := path.Match(pattern, relative) // the patterns are valid
			return ok
		}
		for _, p := range places {
			if slices.ContainsFunc(p.patterns, matches) && (p.isIn == nil || p.isIn(dir)) {
				return p.kind
			}
		}
	}
	return Other
}

// kindOfSideFile describes name if it is reserved for the store next to it, whether or not it exists.
func kindOfSideFile(name string) Kind {
	if dir := filepath.Dir(name); strings.HasSuffix(dir, ".recovering") {
		name = dir
	}
	for _, suffix := range sideSuffixes {
		cut := len(name) - len(suffix)
		if cut <= 0 || !strings.EqualFold(name[cut:], suffix) {
			continue
		}
		kind, _ := kindOf(name[:cut]) // An unreadable neighbor is not known to be a store.
		if kind != Other && !kind.isOutput() {
			return "a side file of " + Kind(filepath.Base(name[:cut]))
		}
	}
	return Other
}

// isOutput reports whether commands write this kind as their output. Such files have no side files.
func (k Kind) isOutput() bool { return k == JobLog || k == Trace || k == Plan }
