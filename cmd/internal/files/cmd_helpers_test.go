package files

import (
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// wantPublish runs publish, and checks its exit code and that it has printed these texts.
func wantPublish(t *testing.T, port string, args []string, code int, texts ...string) {
	t.Helper()
	p := clitest.Start(t, nil, clitest.OnLoopback(port, append([]string{"publish"}, args...)...)...)
	wantEnd(t, p, p.Exit(), code, texts...)
}

func wantEnd(t *testing.T, c *clitest.Command, got, want int, texts ...string) {
	t.Helper()
	printed := c.Stdout.String() + c.Stderr.String()
	if got != want {
		t.Fatalf("exit code %d, want %d, after:\n%s", got, want, printed)
	}
	for _, text := range texts {
		if !strings.Contains(printed, text) {
			t.Errorf("%q is missing in:\n%s", text, printed)
		}
	}
}
