package menu

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd"
)

func newRoot() *cobra.Command { return New("zyre", Large{Log: logcmd.New(), Tester: testercmd.New()}) }

func TestWildcardsAreExpandedInPathsOnly(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"a.jpg", "b.jpg", "--stay.txt"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const key = "K3HW^WVq.zo69t)(umF>:XvwTj:QGN^yKlWaV*?S"
	for line, want := range map[string]string{
		"publish *.jpg --group *":   "[a.jpg b.jpg]",
		"publish *.txt":             "[--stay.txt]",
		"publish -- a* b*":          "[a.jpg b.jpg]",
		"publish a.jpg name":        "[a.jpg name]",
		"publish a.jpg *.gif":       "no file matches *.gif",
		"tester show a*":            "[a.jpg]",
		"track *.jpg copy":          "*.jpg matches 2 names, such as a.jpg and b.jpg, but only one is allowed",
		"keyring allow ring a* b*":  "[ring a.jpg b*]",
		"keyring allow ring " + key: "[ring " + key + "]",
		"log export a*":             "[a*]",
		"shout CHAT *.jpg":          "[CHAT *.jpg]",
		"serve list -- go vet a*":   "[list go vet a*]",
	} {
		root := newRoot()
		cmd, _, err := root.Find(strings.Fields(line))
		if err != nil {
			t.Fatal(err)
		}
		var out bytes.Buffer
		cmd.RunE = func(_ *cobra.Command, args []string) error {
			_, err := fmt.Fprint(&out, args)
			return err
		}
		expandWildcards(root)
		cli.Run(t.Context(), root, strings.Fields(line), nil, &out, &out)
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s: got %q, want %s", line, &out, want)
		}
	}
}

func TestCommandsWithWildcardsExist(t *testing.T) {
	for name := range pathArguments {
		cmd, _, err := newRoot().Find(strings.Fields(name))
		if err != nil || cmd.CommandPath() != "zyre "+name || cmd.RunE == nil {
			t.Errorf("there is no command %q: %v", name, err)
		}
	}
}
