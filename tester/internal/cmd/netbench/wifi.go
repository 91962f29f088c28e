package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/tester/cluster"
)

// hostArgument makes the program the process of a host.
const hostArgument = "host"

var rows = []struct{ name, about string }{
	{"message", "whisper of 16 MiB on W"},
	{"message-weak", "whisper of 2 MiB on S"},
	{"message-long", "whisper of 16 MiB on S"},
	{"calls", "small calls during a 16 MB call on W"},
	{"calls-weak", "small calls during a 2 MB call on S"},
	{"readings", "newest reading, 250 kB/s offered on S"},
	{"stream", "stream at 100 Mbit/s and a round trip of 50 ms"},
	{"files", "5 MiB to 8 receivers on W"},
}

// benchWiFi prints the chosen rows of the Wi-Fi table, or all. Each row is the scenario wifi-ROW of
// package cluster.
func benchWiFi(ctx context.Context, chosen []string) error {
	var names []string
	for _, row := range rows {
		names = append(names, row.name)
	}
	if len(chosen) == 0 {
		chosen = names
	}
	for _, name := range chosen {
		if !slices.Contains(names, name) {
			return fmt.Errorf("unknown row %q: expected %s", name, strings.Join(names, ", "))
		}
	}
	fmt.Println("| row | measures | zyre |\n|---|---|---|")
	var failed error
	for _, name := range chosen {
		out, err := play(ctx, "wifi-"+name)
		if err != nil {
			return err
		}
		var figures []string
		for _, note := range out.Notes {
			figures = append(figures, note.Name+": "+note.Value)
		}
		if out.Failed != nil {
			figures = append(figures, "FAILED")
			failed = errors.Join(failed, fmt.Errorf("%s: %w", name, out.Failed))
		}
		fmt.Printf("| `%s` | %s | %s |\n", name, rows[slices.Index(names, name)].about, strings.Join(figures, "; "))
	}
	return failed
}

func play(ctx context.Context, name string) (cluster.Outcome, error) {
	self, err := os.Executable()
	if err != nil {
		return cluster.Outcome{}, err
	}
	found, unknown := cluster.Find([]string{name})
	if len(unknown) > 0 {
		return cluster.Outcome{}, fmt.Errorf("unknown scenario %s", name)
	}
	return cluster.Play(ctx, found[0], cluster.Config{Hosts: cluster.MinHosts, Program: []string{self, hostArgument}, Stderr: os.Stderr})
}
