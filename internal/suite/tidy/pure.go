package tidy

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"slices"
	"strconv"
	"strings"
)

// pure lists the directories of the packages that must be pure, in addition to those named engine and wire.
// Each has a list of exempt files.
var pure = map[string][]string{
	"bridge/internal/calls":            nil,
	"content/internal/swarm":           nil,
	"curve":                            {"system.go"}, // makes and loads keys in one line
	"gossip":                           nil,
	"internal/bridge/mark":             nil,
	"internal/node/backlog":            {"buffers.go", "pool.go"}, // recycle memory, which has no visible effect
	"internal/base/disk/formats":       nil,
	"internal/base/disk/textfile":      {"read.go"},
	"internal/base/fairshare":          {"charged.go"}, // counts for tests, which has no visible effect
	"internal/base/framing":            nil,
	"internal/content/tree":            nil,
	"internal/content/treeentry":       nil,
	"internal/lease/record":            nil,
	"internal/base/backoff":            nil,
	"internal/content/idlewatch":       nil,
	"internal/base/mono":               nil,
	"internal/node/leaves":             nil,
	"internal/content/verdict":         nil,
	"internal/base/naming":             nil,
	"internal/zyre/discovery/peerwait": nil,
	"internal/base/order":              nil,
	"internal/base/preset":             nil,
	"internal/chat/retention":          nil,
	"internal/base/text/errtext":       nil,
	"internal/zyre/topic":              nil,
	"internal/link/loopback":           nil,
	"internal/link/preamble":           nil,
	"internal/link/zone":               nil,
	"lease/internal/machine":           nil,
	"letters/internal/box":             nil,
	"node":                             nil,
	"roster/internal/exchange":         nil,
	"service/internal/pacer":           nil,
	"shared/internal/member":           nil,
	"tester":                           nil,
	"tester/check":                     nil,
	"tester/history":                   nil,
	"zre":                              nil,
}

// isPure reports whether the package in a directory must be pure.
func isPure(dir string) bool {
	_, listed := pure[dir]
	return listed || path.Base(dir) == "engine" || path.Base(dir) == "wire"
}

// pureImports lists what a pure package may import besides other pure packages. It excludes packages that do
// I/O, read a clock, lock or log, and package maps, whose iterators are unordered.
var pureImports = []string{
	"bytes", "cmp", "container/heap", "container/list", "context", "crypto/ecdh", "crypto/hkdf", "crypto/hmac", "crypto/sha256", "crypto/subtle",
	"encoding/base64", "encoding/binary", "encoding/hex", "errors", "fmt", "hash", "hash/fnv", "io", "io/fs", "iter", "math", "math/bits", "math/rand/v2", "net/netip", "slices", "sort",
	"strconv", "strings", "time", "unicode", "unicode/utf16", "unicode/utf8",
	"github.com/google/uuid", "github.com/hashicorp/go-msgpack/v2/codec", "golang.org/x/text/unicode/norm",
	"golang.org/x/text/encoding/unicode", "golang.org/x/text/transform",
	"golang.org/x/crypto/argon2", "golang.org/x/crypto/blake2b", "golang.org/x/crypto/nacl/secretbox", "golang.org/x/crypto/poly1305",
	"golang.org/x/crypto/salsa20/salsa",
}

// impureFunctions lists the functions of allowed packages that nevertheless have side effects. The value
// describes the alternative.
var impureFunctions = map[string]map[string]string{
	"time": each("pass the time as an argument", "Now", "Since", "Until", "After", "AfterFunc", "Tick", "NewTicker", "NewTimer",
		"Sleep", "LoadLocation"),
	"github.com/google/uuid": each("pass the source of randomness as an argument", "New", "NewString", "NewRandom", "NewUUID", "NewDCEGroup",
		"NewDCEPerson", "NewDCESecurity", "NewV6", "NewV7", "NodeID", "SetNodeInterface"),
	"context": each("a pure package must not block", "Background", "WithCancel", "WithTimeout", "WithDeadline", "AfterFunc"),
	"io":      each("a pure package does no I/O", "Pipe"),
	"fmt":     each("a pure package does no I/O", "Print", "Printf", "Println", "Scan", "Scanf", "Scanln"),
}

func each(advice string, names ...string) map[string]string {
	m := map[string]string{}
	for _, name := range names {
		m[name] = advice
	}
	return m
}

// pureDirs returns the directories of all pure packages, as patterns for the go command.
func (t *Tree) pureDirs() []string {
	var patterns []string
	for _, dir := range t.dirs() {
		if isPure(dir) {
			patterns = append(patterns, "./"+dir)
		}
	}
	return patterns
}

// Pure reports anything that a pure package must not contain: impure imports, goroutines,
// channels, clocks, global randomness, I/O, and loops over maps, whose order changes from
// run to run. This ensures that the same inputs give the same outputs, in production and in
// simulations. from resolves imports.
func Pure(t *Tree, from types.Importer) ([]Finding, error) {
	var found []Finding
	for _, dir := range t.dirs() {
		if !isPure(dir) {
			continue
		}
		pkg, err := t.check(dir, from)
		if err != nil {
			return found, err
		}
		for _, f := range pkg.files {
			if slices.Contains(pure[dir], path.Base(f.Path)) {
				continue
			}
			found = append(found, t.impureImports(f)...)
			unordered := t.linesWith(f, anyOrder)
			ast.Inspect(f.AST, func(n ast.Node) bool {
				if _, loop := n.(*ast.RangeStmt); loop && unordered[t.Fset.Position(n.Pos()).Line] {
					return true
				}
				if why := impure(n, pkg.info); why != "" {
					found = append(found, t.at(n.Pos(), "%s in a pure package", why))
				}
				return true
			})
		}
	}
	return found, nil
}

// anyOrder is the comment after a loop over a map whose result does not depend on the order: it counts,
// removes, or collects what is sorted afterwards.
const anyOrder = "// in any order"

// linesWith returns the lines of a file that end with a comment.
func (t *Tree) linesWith(f *GoFile, text string) map[int]bool {
	lines := map[int]bool{}
	for _, group := range f.AST.Comments {
		for _, c := range group.List {
			if c.Text == text {
				lines[t.Fset.Position(c.Pos()).Line] = true
			}
		}
	}
	return lines
}

func (t *Tree) impureImports(f *GoFile) []Finding {
	var found []Finding
	for _, spec := range f.AST.Imports {
		p, _ := strconv.Unquote(spec.Path.Value)
		own, isOwn := strings.CutPrefix(p, module+"/")
		isImpureOwn := isOwn && !isPure(own)
		isImpureOther := !isOwn && !slices.Contains(pureImports, p)
		if isImpureOwn || isImpureOther {
			found = append(found, t.at(spec.Pos(), "import of %s in a pure package", p))
		}
	}
	return found
}

// impure returns why a syntax node is impure, or "".
func impure(n ast.Node, info *types.Info) string {
	switch n := n.(type) {
	case *ast.GoStmt:
		return "a goroutine"
	case *ast.ChanType:
		return "a channel type"
	case *ast.SelectStmt:
		return "a select"
	case *ast.SendStmt:
		return "a send on a channel"
	case *ast.UnaryExpr:
		if n.Op == token.ARROW {
			return "a receive from a channel"
		}
	case *ast.RangeStmt:
		if isMap(info.TypeOf(n.X)) {
			return "a loop over a map, whose order is random: keep a sorted slice too, or add the comment \"// in any order\" if the order cannot matter"
		}
	case *ast.Ident:
		return impureUse(info.Uses[n])
	}
	return ""
}

// impureUse returns why a reference to obj is impure. A function counts as used even if it is not called.
func impureUse(obj types.Object) string {
	fn, ok := obj.(*types.Func)
	if !ok || fn.Pkg() == nil || fn.Signature().Recv() != nil {
		return ""
	}
	p, name := fn.Pkg().Path(), fn.Name()
	if strings.HasPrefix(p, "math/rand") && !strings.HasPrefix(name, "New") {
		return "global randomness (" + p + "." + name + "): use a *rand.Rand made from the seed"
	}
	if advice := impureFunctions[p][name]; advice != "" {
		return p + "." + name + " (" + advice + ")"
	}
	return ""
}

// isMap reports whether ranging over t may be ranging over a map. A type
// parameter is a map if its constraint allows one.
func isMap(t types.Type) bool {
	if t == nil {
		return false
	}
	switch u := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Interface:
		for e := range u.EmbeddedTypes() {
			if isMap(e) {
				return true
			}
		}
	case *types.Union:
		for term := range u.Terms() {
			if isMap(term.Type()) {
				return true
			}
		}
	}
	return false
}
