//go:build long

package closing

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

var subjects = []subject{
	{name: "zyre.Node", open: openNode, outlast: []string{"Handle", "Recv", "RecvBatch"}},
	{name: "zyre.Subscription", open: openSubscription},
	{name: "zyre.GossipHub", open: openHub},
	{name: "metrics.Metrics", open: openMetrics, isLayer: true},
	{name: "service.Mesh", open: openMesh, isLayer: true},
	{name: "service.Service", open: openService},
	{name: "shared.Map", open: openMap, isLayer: true},
	{name: "letters.Box", open: openBox, isLayer: true},
	{name: "lease.Lease", open: openLease, isLayer: true},
	{name: "lease.Term", open: openTerm},
	{name: "lease.Voter", open: openVoter, isLayer: true},
	{name: "bridge.Bridge", open: openBridge, isLayer: true},
	{name: "content.Content", open: openContent, isLayer: true},
	{name: "filemq.Server", open: openServer},
	{name: "filemq.Client", open: openClient},
	{name: "dirstore.Store", open: openDirStore, outlast: []string{"Conflict", "Moved"}},
	{name: "zrelog.Reporter", open: openReporter, isLayer: true},
	{name: "collector.Collector", open: openCollector, isLayer: true},
	{name: "sqlite.Store", open: openLogStore},
	{name: "page.Page", open: openPage},
	{name: "beacon.Beacon", open: openBeacon},
	{name: "link.Listener", open: openListener},
	{name: "link.Conn", open: openConn, only: []string{"Flush", "Local", "Moved", "Queue", "Queued", "Remote", "RoundTrip", "Unconfirmed"}},
	{name: "actor.House", open: openHouse},
}

// exempt gives the reason for each type that is not tested.
var exempt = map[string]string{
	"link.Conns":     "Close closes the connections of one key, and the set stays open",
	"netlab.Lab":     "it needs root",
	"postgres.Store": "it needs a server",
	"trace.Writer":   "it belongs to one goroutine, like a bufio.Writer",
}

func TestEveryTypeIsASubject(t *testing.T) {
	t.Parallel()
	found := 0
	err := filepath.WalkDir("../../..", func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() && slices.Contains([]string{".git", "internal", "node_modules"}, d.Name()) {
			return filepath.SkipDir
		}
		if !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for _, name := range closers(file) {
			found++
			if exempt[name] == "" && !slices.ContainsFunc(subjects, func(s subject) bool { return s.name == name }) {
				t.Errorf("%s has a Close method: add it to subjects", name)
			}
		}
		return nil
	})
	if err != nil || found != len(subjects)+len(exempt) {
		t.Errorf("found %d types, want %d: %v", found, len(subjects)+len(exempt), err)
	}
}

// closers returns the exported types whose Close method is in a file.
func closers(file *ast.File) (names []string) {
	for _, decl := range file.Decls {
		f, ok := decl.(*ast.FuncDecl)
		if !ok || f.Recv == nil || f.Name.Name != "Close" {
			continue
		}
		receiver := f.Recv.List[0].Type
		if pointer, ok := receiver.(*ast.StarExpr); ok {
			receiver = pointer.X
		}
		if name, ok := receiver.(*ast.Ident); ok && name.IsExported() {
			names = append(names, file.Name.Name+"."+name.Name)
		}
	}
	return names
}
