package tidy

import (
	"slices"
	"strings"
)

// module is the path of this repository's module.
const module = "github.com/zyremesh/go-zyre"

// What most users import is package zyre. It may bring nothing with it that a
// small device does not want: these modules, however deep, and no others.
var zyreModules = []string{
	module,
	"github.com/google/uuid",
	"github.com/go-zeromq/zmq4",
	"golang.org/x/crypto",
	"golang.org/x/net",
	"golang.org/x/sync", // of zmq4
	"golang.org/x/sys",
	"golang.org/x/text", // of zmq4
}

// zyreWithout are packages of the standard library that package zyre does not
// bring either: databases, web servers, pages, profilers, tests.
var zyreWithout = []string{
	"database/sql", "embed", "expvar", "flag", "go/ast", "html/template", "net/http", "os/exec", "os/signal", "plugin", "testing",
	"text/template",
}

// Weight finds what importing package zyre brings beyond that. listing has one
// line "package<tab>module" for each package that zyre depends on, as printed
// by go list -deps; the module is empty for the standard library.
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
