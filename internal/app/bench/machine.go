package bench

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

// machine identifies a host. Results from different hosts cannot be compared.
type machine struct {
	Host  string `json:"host"`
	OS    string `json:"os"`
	Arch  string `json:"arch"`
	CPU   string `json:"cpu"` // its model, where the system tells
	Cores int    `json:"cores"`
}

// machineLine is the first line of "bench all --json".
type machineLine struct {
	Machine machine `json:"machine"`
}

func thisMachine() machine {
	host, _ := os.Hostname()
	return machine{Host: host, OS: runtime.GOOS, Arch: runtime.GOARCH, CPU: cpuModel(), Cores: runtime.NumCPU()}
}

// cpuModel returns the model name of the CPU on Linux, and "" elsewhere.
func cpuModel() string {
	info, _ := os.ReadFile("/proc/cpuinfo")
	for line := range strings.Lines(string(info)) {
		if name, model, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) == "model name" {
			return strings.TrimSpace(model)
		}
	}
	return ""
}

func (m machine) String() string {
	return fmt.Sprintf("%s (%s/%s, %d × %q)", m.Host, m.OS, m.Arch, m.Cores, m.CPU)
}

// maxBaseline bounds the figures of an earlier run in bytes.
const maxBaseline = 1 << 20

// readBaseline reads the results of an earlier "bench all --json" on this machine.
func (a *Suite) readBaseline(path string) error {
	text, err := textfile.Read(path, maxBaseline, textfile.Anyone) // PowerShell writes UTF-16
	if err != nil {
		return fmt.Errorf("--compare: %w", err)
	}
	lines := bufio.NewScanner(strings.NewReader(text))
	var first machineLine
	if !lines.Scan() || json.Unmarshal(lines.Bytes(), &first) != nil || first.Machine.OS == "" {
		return fmt.Errorf("--compare: %s is not what 'zyre bench all --json' prints: its first line names no machine", path)
	}
	if first.Machine != a.machine {
		return fmt.Errorf("--compare: the figures in %s are from %v, this is %v: they cannot be compared; measure both on one computer", path, first.Machine, a.machine)
	}
	a.before = map[string]float64{}
	for lines.Scan() {
		var f figure
		if err := json.Unmarshal(lines.Bytes(), &f); err != nil {
			return fmt.Errorf("--compare: %s: %w", path, err)
		}
		a.before[f.Name] = f.number()
	}
	return lines.Err()
}
