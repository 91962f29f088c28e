package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// slowReason begins the message of long.Only.
const slowReason = "slow test"

// A test is a function or a subtest in a directory such as "./zre".
type test struct{ Dir, Name string }

// function returns the function that t is, or is a subtest of.
func (t test) function() test {
	name, _, _ := strings.Cut(t.Name, "/")
	return test{t.Dir, name}
}

// A result is the end of one run of a test.
type result struct {
	test
	Action string // pass, skip or fail
	Reason string `json:",omitempty"` // for a skip
}

// results are the outcomes of all runs so far.
type results struct {
	ran     map[test]bool   // passed or failed at least once
	skipped map[test]string // never ran, and was skipped for this reason
}

func load(dir string) (results, error) {
	all := results{ran: map[test]bool{}, skipped: map[test]string{}}
	files, err := os.ReadDir(dir)
	if err != nil {
		return all, err
	}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			return all, err
		}
		for line := range bytes.Lines(text) {
			var r result
			if err := json.Unmarshal(line, &r); err != nil {
				return all, fmt.Errorf("%s: %w", file.Name(), err)
			}
			all.add(r)
		}
	}
	return all, nil
}

func (all results) add(r result) {
	if r.Action != "skip" {
		all.ran[r.test] = true
		delete(all.skipped, r.test)
		return
	}
	// That a quick run has left a test out does not explain why a long run did.
	known, isKnown := all.skipped[r.test]
	if isBetter := !isKnown || strings.HasPrefix(known, slowReason); isBetter && !all.ran[r.test] {
		all.skipped[r.test] = r.Reason
	}
}
