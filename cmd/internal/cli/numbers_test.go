package cli

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
)

func TestNegativeNumbersAreText(t *testing.T) {
	set := &cobra.Command{Use: "set KEY VALUE..."}
	set.Flags().StringP("name", "n", "", "")
	set.Flags().BoolP("json", "j", false, "")
	root := &cobra.Command{Use: "zyre"}
	root.AddCommand(set, &cobra.Command{Use: "get KEY"})
	for line, want := range map[string]string{
		"set t -3.5":                 "set -- t -3.5",
		"set t -3 --name -7 -j C":    "set --name -7 -j -- t -3 C",
		"set -jn a -nb t -.5 -- -x":  "set -jn a -nb -- t -.5 -x",
		"set --name=a --json - -1°C": "set --name=a --json -- - -1°C",
		"set t -3 --name":            "set --name",
		"set t 3 -x":                 "set t 3 -x",
		"get -3":                     "get -3",
	} {
		if got := strings.Join(escapeNumbers(root, strings.Fields(line)), " "); got != want {
			t.Errorf("%s: %s, want %s", line, got, want)
		}
	}
}
