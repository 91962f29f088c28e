//go:build long

package apptest

import (
	"fmt"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// runClients connects clients without a timeout, on host-2 and in the workload, to host-1. It then injects
// faults, and returns the timeline once all their connections have failed.
func runClients(t *testing.T, cfg Config, faults ...string) string {
	t.Helper()
	program, err := os.Executable()
	check.NoError(t, err)
	const await = "until test -f %[1]s -a -f host-2/%[1]s; do sleep 0.1; done\n"
	cfg.Hosts = 2
	cfg.Duration = time.Hour
	cfg.Workload = Quote(program, hangArg) + " &\n" + fmt.Sprintf(await, "connected")
	for _, line := range faults {
		cfg.Workload += injectCommand + line + " || exit\n"
	}
	cfg.Workload += fmt.Sprintf(await, "failed") + "echo interrupt"
	r, lines := runScript(t, cfg, Quote("exec", program, hangArg))
	wantVerdict(t, r, "not complete", "interrupted")
	return lines
}

func TestAClientFailsDuringAKill(t *testing.T) {
	lines := runClients(t, Config{}, "1h kill host-1")
	if !strings.Contains(lines, "workload: idle: EOF") {
		t.Error("the client did not get a FIN")
	}
}

func TestAClientHangsUntilThePowerIsBack(t *testing.T) {
	needFlag(t)
	t.Parallel()
	const power = "3s power host-1"
	const back = "host-1 restarts"
	for _, c := range []struct {
		name        string
		wifi        bool
		faults      []string
		silentUntil string
	}{
		{"alone", false, []string{power}, back},
		{"wifi", true, []string{power}, back},
		{"shorter faults", false, []string{power, "1s split host-1", "1s cut host-1 workload", "1s loss 10%"}, back},
		{"longer split", false, []string{"6s split host-1 '|' host-2 workload", power}, "the split is over"},
		{"longer cuts", false, []string{"6s cut host-2 host-1", "6s cut workload host-1", power}, "the cut is over"},
		{"loss", false, []string{power, "1h loss 20%"}, back},
		{"slow", false, []string{"1h slow host-1 64kbit/s", power}, back},
		{"delay", false, []string{"1h delay host-1 300ms", power}, back},
		{"address", false, []string{power, "6s address host-1"}, back},
	} {
		t.Run(c.name, func(t *testing.T) {
			before, after, _ := strings.Cut(runClients(t, Config{WiFi: c.wifi}, c.faults...), c.silentUntil)
			if strings.Contains(before, "host-2: ") || strings.Contains(before, "workload: ") {
				t.Errorf("a client noticed the outage before %q", c.silentUntil)
			}
			if resets := strings.Count(after, "connection reset by peer"); resets != 4 {
				t.Errorf("%d connections were reset, want 4", resets)
			}
		})
	}
}

func TestParseConnections(t *testing.T) {
	got := parseConnections(`ESTAB 0 0 10.77.0.1:7000 10.77.0.2:40000
ESTAB 0 0 127.0.0.1:7000 127.0.0.1:40001
ESTAB 0 0 [::1]:7000 [::1]:40002
FIN-WAIT-1 0 1 [::ffff:10.77.0.1]:7000 [::ffff:10.77.0.3]:40003
ESTAB 0 0 10.77.0.1%eth0:7000 10.77.0.4:40004
ESTAB 0 0 [::ffff:10.77.0.1]%eth0:7000 [::ffff:10.77.0.5]:40005`)
	var want []connection
	for _, peer := range []string{"10.77.0.2:40000", "10.77.0.3:40003", "10.77.0.4:40004", "10.77.0.5:40005"} {
		want = append(want, connection{netip.MustParseAddrPort("10.77.0.1:7000"), netip.MustParseAddrPort(peer)})
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
