package tidy

import (
	"flag"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

var released = flag.Bool("released", false, "after a release: add to the list that TestReleased compares with")

// TestReleased fails if an environment variable or a JSON field of any release is missing.
func TestReleased(t *testing.T) {
	t.Parallel()
	tree, err := repository()
	if err != nil {
		t.Fatal(err)
	}
	file := path.Join(root, releasedList)
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	then := strings.Split(strings.TrimSpace(string(text)), "\n")
	if *released {
		then = append(then, Surface(tree)...)
		slices.Sort(then)
		then = slices.Compact(then)
		if err := os.WriteFile(file, []byte(strings.Join(then, "\n")+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	report(t, Lost(tree, then))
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
		"internal/rosterfile/a.go": "package rosterfile\n\ntype Terms struct {\n\tCount int `json:\"count\"`\n}\n",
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
	finds(t, Lost(treeOf(t, now), surface),
		releasedList+": released names were removed, or are no longer in the same type: env ZYRE_INTERFACE",
		releasedList+": released names were removed, or are no longer in the same type: json zyre.Report: id peers")
}
