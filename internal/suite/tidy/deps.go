package tidy

import (
	"slices"
	"strings"
)

// module is the path of this repository's module.
const module = "github.com/zyremesh/go-zyre"

// Most users import package zyre, so it must stay small enough for embedded devices. It may depend, directly
// or indirectly, only on these modules.
var zyreModules = []string{
	module,
	"github.com/go-zeromq/zmq4",
	"github.com/google/uuid",
	"golang.org/x/crypto",
	"golang.org/x/net",
	"golang.org/x/sync", // of zmq4
	"golang.org/x/sys",
	"golang.org/x/text", // of zmq4
}

// zyreWithout lists the standard packages that package zyre must not depend on: databases, web servers,
// templates, profilers and testing.
var zyreWithout = []string{
	"database/sql", "embed", "expvar", "flag", "go/ast", "html/template", "net/http", "os/exec", "os/signal", "plugin", "testing",
	"text/template",
}

// Weight reports the dependencies of package zyre that are not allowed. listing has one line
// "package<tab>module" for each package that zyre depends on, as printed by go list -deps; the module is empty
// for the standard library.
func Weight(listing string) []Finding {
	var found []Finding
	for line := range strings.Lines(listing) {
		pkg, mod, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		switch {
		case mod == "" && slices.Contains(zyreWithout, pkg):
			found = append(found, Finding{Path: "zyre", Text: "depends on " + pkg})
		case mod != "" && !slices.Contains(zyreModules, mod):
			found = append(found, Finding{Path: "zyre", Text: "depends on " + pkg + " of module " + mod + " (internal/suite/tidy/deps.go)"})
		}
	}
	return found
}
