package transfer

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/content/tree"
)

// PathTag returns a short digest of a path on this machine. The machine's ID tells apart hosts with the same name.
func PathTag(path string) string {
	host, _ := os.Hostname()
	machine, _ := os.ReadFile("/etc/machine-id") // Only Linux has one.
	whole, _ := filepath.Abs(path)               // Without a working directory, the path cannot be used either.
	return tree.Tag(strings.Join([]string{host, string(machine), whole}, "\x00"))
}
