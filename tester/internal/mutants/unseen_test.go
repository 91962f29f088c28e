//go:build long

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
	{ports, "the simulator has no sockets"},
	{octets, "simulated beacons are not encoded"},
	{identity, "simulated IDs are not encoded"},
	{heads, "simulated messages are not encoded"},
	{hosts, "every simulated node advertises a reachable address"},
	{statuses, "only zyre.js sends one, after 255 group changes"},
	{silence, "an extra PING violates no guarantee"},
	{waves, "go-zyre nodes agree regardless, and third-party elections can hang anyway"},
	{otherPort, "the mutant survives 600 seeds"},
	{greetings, "the mutant survives 100 seeds"},
	{doubts, "the mutant survives 600 seeds"},
	{unknownIDs, "no simulated node sends them"},
	{stuck, "in 100 seeds, no live peer's queue stalls for that long"},
	{limits, "simulations are too small to reach the limits"},
	{secrecy, "the simulator has no encryption"},
	{halfClosed, "a simulated crash closes the peer's connection too, which ends the session as quickly"},
	{gaps, "every simulated node resends all that is unacknowledged"},
	{moves, "only the tests of package tester require a fault for each EXIT"},
	{lateness, "the rules overlap, so that one hides the absence of another"},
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
