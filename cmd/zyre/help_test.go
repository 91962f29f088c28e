package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// Packages do not install the manual, so the help must cite a page by its URL.
func TestHelpCitesPagesByURL(t *testing.T) {
	t.Parallel()
	page := regexp.MustCompile(`\S*(docs/|[A-Z]{6}\.md)\S*\w`)
	cited := 0
	var check func(cmd *cobra.Command)
	check = func(cmd *cobra.Command) {
		for _, citation := range page.FindAllString(cmd.Long+"\n"+cmd.Example+"\n"+cmd.Flags().FlagUsages(), -1) {
			cited++
			path, isURL := strings.CutPrefix(citation, cli.ManualURL)
			if !isURL {
				t.Errorf("%q cites %s, which an installation lacks", cmd.CommandPath(), citation)
			} else if _, err := os.Stat(filepath.Join("../../docs", path)); err != nil {
				t.Errorf("%q cites a page that does not exist: %v", cmd.CommandPath(), err)
			}
		}
		for _, sub := range cmd.Commands() {
			check(sub)
		}
	}
	check(newRoot())
	if cited == 0 {
		t.Error("found no citations")
	}
}

func TestHelpTopicsFitThePageAndNameFlagsThatExist(t *testing.T) {
	t.Parallel()
	for topic, commands := range map[string][]string{"farm": {"serve", "call"}, "rollout": {"publish", "receive", "inventory"}} {
		code, text, _ := clitest.Execute(t, "", "help", topic)
		if code != cli.ExitOK {
			t.Errorf("help %s: exit code %d", topic, code)
		}
		for line := range strings.Lines(text) {
			if len(line) > console.PageWidth+1 {
				t.Errorf("help %s has a line of %d bytes: %s", topic, len(line), line)
			}
		}
		var helps strings.Builder
		for _, command := range commands {
			_, help, _ := clitest.Execute(t, "", command, "--help")
			helps.WriteString(help)
		}
		flags := regexp.MustCompile(`--[a-z-]+`).FindAllString(text, -1)
		if len(flags) == 0 {
			t.Errorf("help %s names no flags:\n%s", topic, text)
		}
		for _, flag := range flags {
			if !strings.Contains(helps.String(), " "+flag+" ") {
				t.Errorf("help %s names %s, which is not a flag of %q", topic, flag, commands)
			}
		}
	}
}
