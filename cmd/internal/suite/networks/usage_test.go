//go:build long && linux

package networks

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// usage is the average of what some processes have used so far.
type usage struct {
	at       time.Time
	bytes    float64 // Ethernet frames that the host has sent and received
	wakeups  float64 // voluntary context switches of all threads
	cpu      float64 // seconds
	resident float64 // bytes
}

func (l *lab) usageOf(daemons []*daemon) usage {
	const ticksPerSecond = 100
	mean := func(files, label string, positions ...int) (sum float64) {
		for _, d := range daemons {
			paths, err := filepath.Glob(fmt.Sprintf("/proc/%d/%s", d.pid, files))
			if len(paths) == 0 {
				l.Fatalf("process %d has exited: %v", d.pid, err)
			}
			for _, path := range paths {
				sum += l.sumAfter(path, label, positions)
			}
		}
		return sum / float64(len(daemons))
	}
	return usage{
		at:       time.Now(),
		bytes:    mean("net/dev", "eth0:", 0, 8),
		wakeups:  mean("task/*/status", "\nvoluntary_ctxt_switches:", 0),
		cpu:      mean("stat", ")", 11, 12) / ticksPerSecond,
		resident: mean("status", "VmRSS:", 0) * 1024,
	}
}

// sumAfter adds the numbers at some positions after a label in a file.
func (l *lab) sumAfter(path, label string, positions []int) (sum float64) {
	text, err := os.ReadFile(path)
	l.must(err)
	_, rest, _ := strings.Cut(string(text), label)
	words := strings.Fields(rest)
	for _, i := range positions {
		number, err := strconv.ParseFloat(words[i], 64)
		l.must(err)
		sum += number
	}
	return sum
}

func (u usage) since(before usage) string {
	const secondsPerDay = 86400
	seconds := u.at.Sub(before.at).Seconds()
	return fmt.Sprintf("%.1f MB a day, %.1f wake-ups a second, %.1f MB resident, %.2f %% of a core",
		(u.bytes-before.bytes)/seconds*secondsPerDay/1e6, (u.wakeups-before.wakeups)/seconds, u.resident/1e6, (u.cpu-before.cpu)/seconds*100)
}
