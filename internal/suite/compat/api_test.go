package compat

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// oldLibrary has the directory and the source of each package, in the order of their imports.
const oldLibrary = `node
package node
type Peer struct{}
func Decode() {}
func Window() {}
--- internal/shared/engine
package engine
type Limits struct{ Bytes, Spare int }
type Stats struct{ Sent, Spare int }
func Start() {}
--- zyre
package zyre
import "` + module + `/internal/shared/engine"
const Port = 5670
type Limits = engine.Limits
type Key struct{ Bytes [32]byte }
func (k Key) Name() {}
type Store interface{ Get() }
type Node struct{ embedded }
type embedded struct{ Name string }
func Start(name string, more ...Limits) *Node { return nil }
func (n *Node) Peer() {}
func (n *Node) Stats() []engine.Stats { return nil }
func (n *Node) Debug() {}
func Helper() {}`

const libraryPage = "Helper and Debug are only words. `Start` opens a `Node` on `Port`, with a `Key`, a `Store` and `Limits.Bytes`.\n" +
	"```go\nnode.Peer()\nprint(node.Name, node.Stats()[0].Sent)\nnode.Decode()\n```\n"

type library map[string]*types.Package

func (l library) Import(path string) (*types.Package, error) { return l[path], nil }

// publicIn type-checks a library, and returns its public packages.
func publicIn(t *testing.T, sources string) (public []*types.Package) {
	known := library{}
	files := token.NewFileSet()
	for part := range strings.SplitSeq(sources, "\n--- ") {
		dir, source, _ := strings.Cut(part, "\n")
		file := check.Must(parser.ParseFile(files, dir, source, 0))
		p, err := (&types.Config{Importer: known}).Check(module+"/"+dir, files, []*ast.File{file}, nil)
		check.NoError(t, err)
		known[p.Path()] = p
		if !strings.Contains(dir, "internal/") {
			public = append(public, p)
		}
	}
	return public
}

func TestOnlyShownNamesArePromised(t *testing.T) {
	promised := manualOf(map[string]string{"docs/guide/start.md": libraryPage}).shownAPI(publicIn(t, oldLibrary))
	for _, c := range []struct{ what, old, new, lost string }{
		{"a package becomes internal", "internal/shared/engine", "shared/internal/engine", ""},
		{"an alias becomes a type", "type Limits = engine.Limits", "type Limits struct{ Bytes int }", ""},
		{"a parameter is renamed", "name string, more", "title string, more", ""},
		{"a field is added", "Name string }", "Name, Title string }", ""},
		{"a hidden function is removed", "func Helper() {}", "", ""},
		{"a hidden method is removed", "func (n *Node) Debug() {}", "", ""},
		{"hidden fields are removed", ", Spare", "", ""},
		{"a function of another package has a shown name", "func Start() {}", "", ""},
		{"a package has the name of a variable", "type Peer struct{}", "", ""},
		{"a hidden function of a shown package is removed", "func Window() {}", "", ""},

		{"a qualified name is removed", "func Decode() {}", "", "node.Decode"},
		{"a signature changes", "more ...Limits", "more []Limits", "zyre.Start"},
		{"a constant changes", "5670", "5671", "zyre.Port"},
		{"a method is removed", "func (n *Node) Peer() {}", "", "zyre.Node.Peer"},
		{"a method needs a pointer", "(k Key)", "(k *Key)", "zyre.Key.Name"},
		{"a promoted field changes", "Name string }", "Name int }", "zyre.Node.Name"},
		{"a field behind an alias is removed", "Bytes, Spare", "Spare", "zyre.Limits.Bytes"},
		{"a field of a result is removed", "Sent, Spare", "Spare", "(Stats).Sent"},
		{"an interface gets a method", "Get()", "Get(); Put()", "zyre.Store"},
		{"a struct is no longer comparable", "[32]byte }", "[32]byte; cache []byte }", "zyre.Key"},
	} {
		if !strings.Contains(oldLibrary, c.old) {
			t.Fatalf("%s: the library has no %q", c.what, c.old)
		}
		declared := declaredAPI(publicIn(t, strings.ReplaceAll(oldLibrary, c.old, c.new)))
		check.Equal(t, c.what, strings.Join(lostNames(promised, declared), " "), c.lost)
	}
}
