package mutants

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// unseens lists the clauses of docs/protocols/zre.md whose violation no simulation detects. scripts has
// mutants and tests for them.
var unseens = []unseen{
	{ports, "worlds have no sockets"},
	{octets, "beacons pass as values, not as bytes"},
	{identity, "connections pass IDs as values"},
	{heads, "messages pass as values"},
	{hosts, "every node names an address at which it can be dialed"},
	{statuses, "the first to send one would be zyre.js, at its 255th change"},
	{silence, "a PING too many breaks no promise"},
	{waves, "ours agree without; theirs may hang among themselves"},
	{otherPort, "600 seeds do not tell an engine that does not"},
	{greetings, "100 seeds do not tell an engine that greets once"},
	{doubts, "600 seeds do not tell an engine that does not"},
	{unknownIDs, "nobody sends them"},
	{stuck, "in 100 seeds, no queue stands still for that long while its peer is heard"},
	{limits, "worlds are too small to reach them"},
	{secrecy, "worlds have none"},
	{moves, "an EXIT that says what is lost breaks no promise"},
}

// declaredTests returns the names of all tests and fuzzers of the repository.
func declaredTests(t *testing.T, root string) map[string]bool {
	names, declared := map[string]bool{}, regexp.MustCompile(`(?m)^func ((?:Test|Fuzz)\w+)\(`)
	err := filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case e.IsDir() && (e.Name() == "node_modules" || e.Name() == ".git"):
			return filepath.SkipDir
		case !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		src, err := os.ReadFile(path)
		for _, m := range declared.FindAllSubmatch(src, -1) {
			names[string(m[1])] = true
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return names
}
