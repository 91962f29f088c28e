//go:build long && linux

package networks

import (
	"crypto/rand"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"
)

var (
	fleetSizes = flag.String("leaves", "", "comma-separated `numbers` of leaves for TestCostOfLeaves")
	idleTime   = flag.Duration("idle", time.Minute, "`time` for which TestCostOfLeaves measures idle nodes")
)

// settleTime lets the traffic that follows a new session end.
const settleTime = 10 * time.Second

func TestCommandsReachAllLeaves(t *testing.T) {
	const size = 40 // enough to spread their dials
	f := newFleet(newLab(t), newFleetRoster(t, size), size)
	f.devices[0].firewall(dropTCP)
	devices := f.startDevices("--leaf")
	f.awaitReadings(f.startGateway(0), f.startGateway(1))
	for i, d := range devices[:len(f.devices)] {
		if peers := d.enters.Load() - d.exits.Load(); peers > 2 {
			t.Errorf("device %d has %d peers, want only the gateways", i, peers)
		}
	}
	f.runCommands(devices)
}

// TestCostOfLeaves is the benchmark of make bench-leaves. All meshes use the same roster.
func TestCostOfLeaves(t *testing.T) {
	if *fleetSizes == "" {
		t.Skip("needs the flag -leaves: run make bench-leaves")
	}
	var sizes []int
	for word := range strings.SplitSeq(*fleetSizes, ",") {
		size, err := strconv.Atoi(word)
		if err != nil || size < 1 {
			t.Fatalf("-leaves %q: expected a positive number", word)
		}
		sizes = append(sizes, size)
	}
	rosters := newFleetRoster(t, sizes...)
	t.Run("mesh of three", func(t *testing.T) {
		f := newFleet(newSerialLab(t), rosters, 1)
		f.measureIdle(f.startDevices(), f.startGateway(0), f.startGateway(1))
	})
	for _, size := range sizes {
		t.Run(fmt.Sprint(size, " leaves"), func(t *testing.T) { newFleet(newSerialLab(t), rosters, size).measure() })
	}
	for name, requests := range map[string][]rpcMessage{"with": {readReadings, keepSettings}, "without": {readReadings}} {
		t.Run("low power "+name+" a map", func(t *testing.T) {
			f := newFleet(newSerialLab(t), rosters, min(sizes[0], maxRealDevices))
			gateway := f.gateways[0].startDaemon([]string{"--low-power", "--port=-1", "--listen=41000"}, requests...)
			f.awaitReady(gateway)
			f.measureIdle(f.startDevices("--leaf", "--low-power", "--port=-1", "--peer=tcp://10.1.0.1:41000|"+gateway.key), gateway)
		})
	}
}

// measure starts the gateways last, so that all leaves discover both at the same moment.
func (f *fleet) measure() {
	devices := f.startDevices("--leaf")
	<-time.After(settleTime)
	var gateways []*daemon
	f.timed("first connection", func() {
		gateways = []*daemon{f.startGateway(0), f.startGateway(1)}
		f.awaitReadings(gateways...)
	})
	f.measureIdle(devices, gateways...)
	f.timed("restart of a gateway", func() {
		gateways[0].kill()
		gateways[0] = f.startGateway(0)
		f.awaitReadings(gateways[0])
	})
	f.runCommands(devices)
}

// runCommands checks that commands with their default timeouts reach every device.
func (f *fleet) runCommands(devices []*daemon) {
	all := f.size
	firmware := make([]byte, 1_000_000)
	rand.Read(firmware)
	f.must(os.WriteFile(filepath.Join(f.laptop.home, "firmware.bin"), firmware, 0o600))
	f.timed("call --to", func() { f.run(1, "done", "call", "led", "on", "--to", deviceName(all-1)) })
	f.timed("call --all", func() { f.run(all, "done", "call", "led", "on", "--all") })
	f.timed("pub", func() { f.run(1, `"READY"`, "pub", "notices", "hello", "--json") })
	f.poll(waitTimeout, func() error {
		notices := 0
		for _, d := range devices {
			notices += int(d.messages.Load())
		}
		if notices != all {
			return fmt.Errorf("the devices have received %d notices", notices)
		}
		return nil
	})
	f.timed("publish --role, 1 MB", func() { f.run(all, "CONFIRMED", "publish", "firmware.bin", "--role", fmt.Sprint("first-", all)) })
	f.timed("inventory", func() { f.run(all, "firmware.bin", "inventory") })
	f.timed("peers --leaf", func() { f.run(2, "tcp://", "peers", "--leaf", "--wait=1ms") })
}

func (f *fleet) timed(what string, work func()) {
	began := time.Now()
	work()
	f.Logf("%s: %.1f s", what, time.Since(began).Seconds())
}

func (f *fleet) measureIdle(devices []*daemon, gateways ...*daemon) {
	f.awaitReadings(gateways...)
	<-time.After(settleTime)
	devices = devices[:len(f.devices)]
	device := f.usageOf(devices)
	gateway := f.usageOf(gateways)
	<-time.After(*idleTime)
	f.Log("idle device: ", f.usageOf(devices).since(device))
	f.Log("idle gateway:", f.usageOf(gateways).since(gateway))
}
