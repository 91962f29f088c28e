package cli

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// swimFlags are the flags for discovery with SWIM.
type swimFlags struct {
	at   string   // where to listen
	join []string // addresses of seed nodes
	key  string   // path of the key file
}

func (f *swimFlags) add(fs *pflag.FlagSet) {
	fs.StringVar(&f.at, "swim", "", "discover peers with the SWIM membership protocol, listening at "+
		"this `address`: host:port or a port (default with --swim-join: 7946)")
	fs.Var((*listValue)(&f.join), "swim-join", "discover peers with SWIM, starting from the "+
		"existing node at this `address`: host:port or host; may be repeated")
	PathVar(fs, &f.key, "swim-key-file", "encrypt SWIM with the key in this `file`: 16, 24\nor 32 bytes in base64 (default: derived from\nthe passphrase)")
}

// config returns nil if no flag asks for SWIM.
func (f *swimFlags) config() (*zyre.SwimConfig, error) {
	if f.at == "" && len(f.join) == 0 {
		if f.key != "" {
			return nil, console.Usagef("--swim-key-file needs --swim or --swim-join")
		}
		return nil, nil
	}
	if swimDriver == nil {
		return nil, console.Usagef("this program was built without SWIM: use --gossip-connect or --peer, or the full zyre program")
	}
	cfg := &zyre.SwimConfig{Driver: swimDriver, Bind: CleanAddress(f.at)}
	if _, err := strconv.ParseUint(cfg.Bind, 10, 16); err == nil {
		cfg.Bind = ":" + cfg.Bind
	}
	for _, seed := range f.join {
		cfg.Seeds = append(cfg.Seeds, CleanAddress(seed))
	}
	var err error
	if f.key != "" {
		cfg.Key, err = readSwimKey(f.key)
		if err != nil {
			return nil, console.Usagef("--swim-key-file: %w", err)
		}
	}
	return cfg, nil
}

// readSwimKey reads a key in the format used by programs built on memberlist.
func readSwimKey(path string) ([]byte, error) {
	text, err := readSecret(path)
	if err != nil {
		return nil, err
	}
	key, err := base64.StdEncoding.DecodeString(textfile.Passphrase(text))
	if err != nil || !slices.Contains([]int{16, 24, 32}, len(key)) {
		return nil, fmt.Errorf("%s: expected 16, 24 or 32 bytes in base64; create a key with: head -c 32 /dev/urandom | base64", path)
	}
	return key, nil
}
