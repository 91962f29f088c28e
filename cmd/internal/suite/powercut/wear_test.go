//go:build long && linux

package powercut

import (
	"flag"
	"fmt"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

var wearTime = flag.Duration("wear", 0, "measure the writes of map keepers for this `time`, a multiple of 5m")

const (
	sensors = 12
	// readingInterval is the interval of the sensor in docs/guide/device-programs.md.
	readingInterval = 5 * time.Second
	// maxDailyMB is what a batched keeper may write.
	maxDailyMB = 50
)

func (l *lab) startSensor(name string) *hosttest.Process {
	p := hosttest.StartWithInput(l.T, l.command("zyre pipe --name "+name))
	l.await(p, "READY")
	return p
}

// report sets a reading, and waits for the response.
func (l *lab) report(sensor *hosttest.Process, name, value string) {
	const request = `{"jsonrpc":"2.0","id":1,"method":"map.set","params":{"map":"readings","key":"%s/load","text":%q}}` + "\n"
	_, err := fmt.Fprintf(sensor.In, request, name, value)
	l.must(err)
	l.await(sensor, `"result"`)
}

// TestWear measures what keepers write to their block devices while twelve sensors report. Each
// keeper has its own ext4 file system with the default options.
func TestWear(t *testing.T) {
	if *wearTime == 0 {
		t.Skip("needs the flag -wear: run make bench-wear")
	}
	l := newLab(t)
	var cards []*card
	for _, interval := range []string{"0", "1m", "5m"} {
		cards = append(cards, l.card(interval, "loop"))
		l.start(fmt.Sprintf("zyre map keep readings --file %s/map --flush %[1]s", interval), "keeps")
	}
	var running []*hosttest.Process
	for i := range sensors {
		running = append(running, l.startSensor(fmt.Sprint("s", i)))
	}
	for i, sensor := range running {
		l.report(sensor, fmt.Sprint("s", i), "0.00")
	}
	l.run("zyre map set readings start now")
	var before []int64
	for _, c := range cards {
		l.run("sync -f " + c.name)
		before = append(before, c.bytesWritten())
	}
	readings := l.reportInTurn(running)
	for i, c := range cards {
		l.run("sync -f " + c.name) // counts the metadata that the kernel would write later
		written := c.bytesWritten() - before[i]
		daily := float64(written) / 1e6 * 24 / wearTime.Hours()
		t.Logf("--flush %s: %d bytes for %d readings in %v, or %.1f MB a day", c.name, written, readings, *wearTime, daily)
		isBatched := i > 0
		if written == 0 || isBatched && daily >= maxDailyMB {
			t.Errorf("--flush %s must write something, but less than %d MB a day", c.name, maxDailyMB)
		}
	}
}

// reportInTurn spreads the readings evenly over time, and returns their number. It runs a little
// longer than wearTime, so that the last batch is counted.
func (l *lab) reportInTurn(running []*hosttest.Process) (readings int) {
	ticker := time.NewTicker(readingInterval / sensors)
	defer ticker.Stop()
	for end := time.Now().Add(*wearTime + readingInterval); time.Now().Before(end); readings++ {
		i := readings % sensors
		l.report(running[i], fmt.Sprint("s", i), fmt.Sprintf("0.%02d", readings%100))
		<-ticker.C
	}
	return readings
}
