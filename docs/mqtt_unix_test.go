//go:build long && unix

package docs

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// TestMQTTExampleRuns runs the first example of the guide against a broker of its own. Each
// subscriber exits once its message has crossed the bridge.
func TestMQTTExampleRuns(t *testing.T) {
	t.Parallel()
	broker, err := exec.LookPath("mosquitto")
	if err != nil {
		broker = "/usr/sbin/mosquitto"
	}
	for _, program := range []string{broker, "mosquitto_pub", "mosquitto_sub"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip("needs " + program)
		}
	}
	example := blocksOf(t, "docs/guide/mqtt.md")[0]
	port := hosttest.FreePort(t)
	script := strings.ReplaceAll(scriptOf(t, example.text), "localhost", fmt.Sprint("127.0.0.1:", port))
	script = strings.ReplaceAll(script, "mosquitto_sub ", "mosquitto_sub -W 90 ")
	script = regexp.MustCompile(`(?m)& *$`).ReplaceAllLiteralString(script, `& subscribers="$subscribers $!"`)
	start := fmt.Sprintf(`printf 'listener %d 127.0.0.1\nallow_anonymous true\n' >conf
background %s -c conf
until grep -q running served-$pid; do kill -0 $pid; sleep 0.05; done
`, port, broker)
	run(t, zyreDir(t), &example, start+script+"for pid in $subscribers; do wait $pid; done\n")
}
