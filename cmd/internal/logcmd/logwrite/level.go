package logwrite

import (
	"fmt"

	"github.com/zyremesh/go-zyre/zrelog"
)

// ParseLevel parses one of the levels that users may log at: error, warning, info or debug.
func ParseLevel(name string) (zrelog.Level, error) {
	level, err := zrelog.ParseLevel(name)
	if err != nil || level < zrelog.Error || level > zrelog.Debug {
		return 0, fmt.Errorf("%.40q: expected error, warning, info or debug", name)
	}
	return level, nil
}
