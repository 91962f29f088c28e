package cli

import (
	"encoding/base64"
	"fmt"
	"strconv"

	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/zyre"
)

// swimFlags are the flags by which a node finds others by SWIM.
type swimFlags struct {
	at   string   // where to listen
	join []string // seeds
	key  string   // its file
}

func (f *swimFlags) add(fs *pflag.FlagSet) {
	fs.StringVar(&f.at, "swim", "", "find peers by SWIM, and listen for it at this\n`address`, host:port or a port (default with\n--swim-join: 7946)")
	fs.Var((*listValue)(&f.join), "swim-join", "find peers by SWIM, and join it by the member at this\n`address`, host:port or host; may be repeated")
	PathVar(fs, &f.key, "swim-key-file", "encrypt SWIM with the key in this `file`: 16, 24 or 32\nbytes in base64 (default: derived from the passphrase)")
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
		return nil, console.Usagef("this program was built without SWIM: use --gossip-connect or --peer, or the full program zyre")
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
		if cfg.Key, err = readSwimKey(f.key); err != nil {
			return nil, console.Usagef("--swim-key-file: %w", err)
		}
	}
	return cfg, nil
}

// readSwimKey reads a key in the format of memberlist's programs.
func readSwimKey(path string) ([]byte, error) {
	text, err := readSecret(path)
	if err != nil {
		return nil, err
	}
	key, err := base64.StdEncoding.DecodeString(textfile.Passphrase(text))
	if n := len(key); err != nil || n != 16 && n != 24 && n != 32 {
		return nil, fmt.Errorf("%s: want 16, 24 or 32 bytes in base64, as head -c 32 /dev/urandom | base64 prints", path)
	}
	return key, nil
}
