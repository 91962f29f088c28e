//go:build long

package windows

import (
	"strings"
	"testing"
)

// TestFarm has a worker on a, and a caller on b.
func TestFarm(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		command := []string{"cp", "../app/deps/word", "out/word"}
		setup := `mkdir -p "deps" && printf '%s\r\n' "$WORD" > deps/word`
		if a == windows {
			command = []string{"cmd.exe", "/C", "copy", `..\app\deps\word`, `out\word`}
			setup = `mkdir "deps" && echo %WORD%> deps\word`
		}
		m.write("app/out/readme", nil)
		m.join(a, append([]string{"serve", "test", "--workspace=jobs", "--allow-setup", "--"}, command...)...)
		args := []string{"call", "test", "--each", "--with=app", "--setup", setup, "--env=WORD=hello", "--return", "out/*", wait}
		call := m.command(b, append(args, m.flags...)...)
		call.Stdin = strings.NewReader("one\r\n")
		if out := m.output(call, 0); !m.has("zyre-results/1/out/word", []byte("hello\r\n")) {
			m.Errorf("the file was not returned:\n%s", out)
		}
	})
}
