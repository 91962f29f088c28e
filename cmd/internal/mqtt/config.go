package mqtt

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/mqtt/engine"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
)

// The defaults of Config.
const (
	DefaultPrefix      = "zyre"
	DefaultMaxMessages = 100_000
)

// Header is the node header by which MQTT bridges recognize each other. Its value is the result of
// engine.Profile.Header.
const Header = "X-MQTT-BRIDGE"

// Config configures a bridge.
type Config struct {
	engine.Profile
	Broker      Broker
	Prefix      string // the start of every presence and status topic
	MaxMessages int    // buffered in each direction
	MaxBytes    int    // buffered in each direction
}

var mapName = regexp.MustCompile(`^[A-Za-z0-9_-]{1,64}$`)

// Check returns an error that names the flag of the first invalid field. It reads the files of the
// broker, and removes repeated maps.
func (c *Config) Check() error {
	c.Maps = slices.Compact(slices.Sorted(slices.Values(c.Maps)))
	if max(len(c.Export), len(c.Import)+len(c.ImportRetained), len(c.Maps)) > engine.MaxFilters {
		return fmt.Errorf("--export, --import and --map can each be given at most %d times; --import-retained counts as --import", engine.MaxFilters)
	}
	errFilters := cmp.Or(checkFilters("--export", c.Export), checkFilters("--import", c.Import), checkFilters("--import-retained", c.ImportRetained))
	if err := cmp.Or(errFilters, c.checkPrefix()); err != nil {
		return err
	}
	root, _, _ := strings.Cut(c.Prefix, "/")
	for _, name := range c.Maps {
		if !mapName.MatchString(name) {
			return fmt.Errorf("--map %q: a name consists of 1 to 64 letters, digits, - and _", name)
		}
		if name == root {
			return fmt.Errorf("--map %s would overlap the online/offline status topics: choose another --prefix", name)
		}
	}
	return c.Broker.check()
}

func (c *Config) checkPrefix() error {
	if err := cmp.Or(engine.CheckTopic(c.Prefix), topic.CheckTopic(c.Prefix)); err != nil {
		return fmt.Errorf("--prefix: %w", err)
	}
	if strings.HasPrefix(c.Prefix, "$") || strings.HasSuffix(c.Prefix, "/") {
		return errors.New(`--prefix must not begin with "$" or end with "/"`)
	}
	return nil
}

func checkFilters(flag string, filters []string) error {
	withoutWildcards := strings.NewReplacer("+", "", "#", "")
	for _, filter := range filters {
		if err := cmp.Or(topic.CheckFilter(filter), engine.CheckTopic(withoutWildcards.Replace(filter))); err != nil {
			return fmt.Errorf("%s: %w", flag, err)
		}
		if strings.HasPrefix(filter, "$share/") {
			return fmt.Errorf("%s %s: shared subscriptions are not supported; bridges with the same filter do not duplicate messages", flag, filter)
		}
	}
	return nil
}
