package tidy

import (
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/zyremesh/go-zyre/internal/suite/compat"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// TestReleased fails if an environment variable or a JSON field that the last release's manual shows is missing.
func TestReleased(t *testing.T) {
	t.Parallel()
	tree, err := repository()
	if err != nil {
		t.Fatal(err)
	}
	promised := compat.Promised(t, "testdata/released.txt", func() []string {
		return shownIn(check.Must(compat.ReadManual(os.DirFS(root))), Surface(tree))
	})
	compat.Check(t, root, compat.EnvAndFields, Lost(tree, promised))
}

// shownIn reduces a surface to the variables and fields that a manual shows.
func shownIn(manual *compat.Manual, surface []string) (shown []string) {
	for _, line := range surface {
		if name, isVariable := strings.CutPrefix(line, "env "); isVariable && manual.ShowsVariable(strings.TrimSuffix(name, "=")) {
			shown = append(shown, line)
		}
		owner, all, _ := strings.Cut(line, ": ")
		fields := slices.DeleteFunc(strings.Fields(all), func(name string) bool { return !manual.ShowsField(name) })
		if len(fields) > 0 {
			shown = append(shown, owner+": "+strings.Join(fields, " "))
		}
	}
	return shown
}

func TestOnlyShownVariablesAndFieldsArePromised(t *testing.T) {
	manual := check.Must(compat.ReadManual(fstest.MapFS{"doc.go": {}, "README.md": {Data: []byte("ZYRE_FILE has the `name`.")}}))
	got := shownIn(manual, []string{"env ZYRE_FILE=", "env ZYRE_HIDDEN", "json cmd: name probe", "json cmd: probe"})
	check.Equal(t, "shown", strings.Join(got, ", "), "env ZYRE_FILE=, json cmd: name")
}

func TestSurfaceHasVariablesOfChildrenAndOfC(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"cmd/zyre/a.go":             `package main; var a, b, c = "ZYRE_EPOCH=%d", "ZSYS_IPV6", "ZYRE_PORT is wrong"`,
		"cmd/internal/clitest/b.go": `package clitest; var d = "ZYRE_TEST"`,
	})
	want := []string{"env ZSYS_IPV6", "env ZYRE_EPOCH="}
	if got := Surface(tree); !slices.Equal(got, want) {
		t.Errorf("surface: %q, want %q", got, want)
	}
}

func TestSurfaceHasTheFilesOfARosterDirectory(t *testing.T) {
	tree := treeOf(t, map[string]string{
		"internal/roster/rosterfile/a.go": "package rosterfile\n\ntype Terms struct {\n\tCount int `json:\"count\"`\n}\n",
	})
	want := []string{"json roster: count"}
	if got := Surface(tree); !slices.Equal(got, want) {
		t.Errorf("surface: %q, want %q", got, want)
	}
}

func TestLostFindsVariablesAndFields(t *testing.T) {
	then := map[string]string{
		"zyre/a.go":      "package zyre\n\ntype Report struct {\n\tID string `json:\"id\"`\n\tPeers int `json:\"peers,omitempty\"`\n}\n",
		"cmd/zyre/b.go":  "package main\n\nvar b struct {\n\tbase\n\tName string `json:\"name\"`\n}\n\ntype base struct {\n\tType string `json:\"type\"`\n}\n",
		"cmd/zyre/c.go":  "package main\n\nvar c = os.Getenv(\"ZYRE_INTERFACE\")\n",
		"interop/run.go": "package interop\n\nvar d = os.Getenv(\"ZYRE_OTHER\")\n",
	}
	surface := Surface(treeOf(t, then))
	want := "env ZYRE_INTERFACE, json cmd: name type, json cmd: type, json zyre.Report: id peers"
	if got := strings.Join(surface, ", "); got != want {
		t.Fatalf("surface: %s\nwant: %s", got, want)
	}
	now := map[string]string{
		"zyre/a.go":           "package zyre\n\ntype Report struct {\n\tID, Name string `json:\"id\"`\n}\n",
		"cmd/internal/b/b.go": "package b\n\ntype Line struct {\n\tType string `json:\"type\"`\n\tName string `json:\"name\"`\n\tMore int `json:\"more\"`\n}\n",
	}
	check.Equal(t, "lost", strings.Join(Lost(treeOf(t, now), surface), ", "), "env ZYRE_INTERFACE, json zyre.Report: id peers")
}
