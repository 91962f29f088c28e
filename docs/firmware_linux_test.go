//go:build long

package docs

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

var powerCuts = flag.Bool("power-cuts", false, "also run install-firmware with a power cut at each step")

// attemptScript runs the install command as a receiver does, at most once for each boot, until it has a result.
const attemptScript = `#!/bin/sh
[ ! -e result ] && [ ! -e attempted ] || exit 0
echo | tee attempted >>attempts
ZYRE_ATTEMPT=$(wc -l <attempts) ZYRE_FILE=fw.bin ZYRE_FILE_NAME=fw.bin ZYRE_FILE_SHA256=$(cat fw.bin) \
	ZYRE_PEER_MEMBER=gw1 ./install-firmware 2>stderr
code=$?
[ -e event ] || echo "$code $(tail -n 1 stderr)" >result
`

// A board runs install-firmware on the model in testdata/board.sh. Its slot A has the committed firmware "old".
type board struct {
	*testing.T
	dir   string
	cut   int // the step at which the power fails, or 0
	boots int
}

// installFirmware returns the script, with files in its working directory instead of those of the system.
func installFirmware(t *testing.T) string {
	t.Helper()
	local := strings.NewReplacer("/etc/default/install-firmware", "./board.sh", "/etc/firmware-version", "version",
		"/proc/uptime", "uptime", "/proc/sys/kernel/random/boot_id", "boot_id")
	return local.Replace(readPage(t, "packaging/scripts/install-firmware"))
}

func newBoard(t *testing.T, offered string, cut int) *board {
	t.Helper()
	b := &board{T: t, dir: t.TempDir(), cut: cut}
	b.write("install-firmware", installFirmware(t), "board.sh", readPage(t, "docs/testdata/board.sh"), "attempt", attemptScript,
		"fw.bin", offered, "A", "old", "A.left", "3", "B", "empty", "B.left", "0", "primary", "A")
	return b
}

// write takes pairs of a file's name and its content.
func (b *board) write(pairs ...string) {
	for i := 0; i < len(pairs); i += 2 {
		writeFile(b.T, filepath.Join(b.dir, pairs[i]), pairs[i+1]+"\n")
	}
}

func (b *board) read(name string) string {
	text, _ := os.ReadFile(filepath.Join(b.dir, name)) // a missing file counts as empty
	return strings.TrimSpace(string(text))
}

func (b *board) run(commands string) {
	runScript(b.T, b.dir, b.dir, []string{fmt.Sprint("CUT=", b.cut)}, "sh", "-c", commands)
}

// powerOn does the work of the bootloader, and returns the firmware that it starts.
func (b *board) powerOn() string {
	b.Helper()
	slot := b.read("primary")
	if b.read(slot+".left") == "0" {
		slot = map[string]string{"A": "B", "B": "A"}[slot]
	}
	left := b.read(slot + ".left")
	if b.boots++; left == "0" || b.boots > 20 {
		b.Fatalf("the device is stranded after these steps:\n%s", b.read("steps"))
	}
	b.write("booted", slot, slot+".left", string(left[0]-1), "version", b.read(slot), "boot_id", fmt.Sprint(b.boots), "uptime", "0")
	b.run("rm -f event attempted install-firmware.state; [ ! -e flushed ] || cp flushed install-firmware.state")
	return b.read(slot)
}

// settle boots the device until it stays on.
func (b *board) settle() {
	b.Helper()
	for {
		firmware := b.powerOn()
		if firmware == "crashes" || firmware == "empty" {
			continue
		}
		b.run("./install-firmware booted; [ -e event ] || [ $(cat version) = hangs ] || ./attempt")
		if b.read("event") == "" {
			return
		}
	}
}

// expect checks the result of the install, and that the firmware stays for more boots than the bootloader counts.
func (b *board) expect(firmware, result string) {
	b.Helper()
	steps, slot := b.read("steps"), b.read("booted")
	if got := b.read("result"); b.read(slot) != firmware || b.read(slot+".left") != "3" || !strings.HasPrefix(got, result) {
		b.Fatalf("%s runs with %s boots left, and the result is %q; want %s and %q. The steps:\n%s",
			b.read(slot), b.read(slot+".left"), got, firmware, result, steps)
	}
	b.cut = 0
	b.settle()
	if b.read("booted") != slot || b.read(slot+".left") != "3" || len(strings.Fields(b.read("flushed"))) > 2 {
		b.Fatalf("the next boot does not commit %s, or finds the marker of a flash. The steps:\n%s", firmware, b.read("steps"))
	}
}

func (b *board) flashes() int { return strings.Count(b.read("steps"), "erase") }

func TestInstallFirmwareEndsOnWorkingFirmware(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const fellBack = "1 install-firmware: the device has fallen back, because the new firmware "
	for offered, want := range map[string]struct {
		firmware, result string
		flashes          int
	}{
		"old":         {"old", "0", 0},
		"good":        {"good", "0", 1},
		"forged":      {"old", "1 LastError: wrong signature", 0},
		"crashes":     {"old", fellBack + "did not start", 1},
		"broken-rauc": {"old", fellBack + "did not start", 1},
		"offline":     {"old", fellBack + "reached no publisher within 180 s", 1},
		"hangs":       {"old", fellBack + "did not finish the install within 360 s", 1},
		"read-only":   {"old", fellBack + "could not be committed", 1},
	} {
		t.Run(offered, func(t *testing.T) {
			t.Parallel()
			for cut, steps := 0, 0; cut <= steps; cut++ {
				b := newBoard(t, offered, cut)
				b.settle()
				if cut == 0 && *powerCuts {
					steps = strings.Count(b.read("steps"), "\n") + 1
				}
				// A power cut can cost a second flash.
				if n := b.flashes(); n < want.flashes || n > want.flashes*min(cut+1, 2) {
					t.Fatalf("it flashes %d times with a cut at step %d:\n%s", n, cut, b.read("steps"))
				}
				if offered == "offline" && cut == 0 && b.read("B.left") != "0" {
					t.Error("the bootloader may start the rejected firmware again")
				}
				b.expect(want.firmware, want.result)
			}
		})
	}
}

// TestInstallFirmwareAfterAnotherScript starts after a first attempt that has flashed slot B, and left no marker.
func TestInstallFirmwareAfterAnotherScript(t *testing.T) {
	long.Only(t)
	t.Parallel()
	flashed := func(firmware string) *board {
		b := newBoard(t, firmware, 0)
		b.write("B", firmware, "B.left", "3", "primary", "B", "attempts", "")
		return b
	}
	b := flashed("good")
	b.settle()
	b.expect("good", "0")
	if b.flashes() != 0 {
		t.Error("the running firmware was flashed")
	}

	b = flashed("offline")
	b.settle()
	b.expect("old", "1")

	// This looks the same, but is factory firmware that lost power in its first attempt, and now has no gateway.
	b = flashed("offline")
	b.write("A", "empty", "A.left", "0")
	b.powerOn()
	b.run("./attempt")
	if b.read("B.left") == "0" {
		t.Error("the only firmware was marked as bad")
	}
}

func TestInstallFirmwareTellsARestartFromAFallback(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := newBoard(t, "good", 0)
	b.powerOn()
	b.run("./attempt; rm event attempted; ./attempt")
	b.settle()
	b.expect("good", "0")
	if b.flashes() != 1 {
		t.Errorf("it flashes %d times", b.flashes())
	}
}

// TestInstallFirmwareKeepsAFallback flashes during the last boot that slot A has left, before it is marked as good.
func TestInstallFirmwareKeepsAFallback(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := newBoard(t, "crashes", 0)
	b.write("A.left", "1")
	b.powerOn()
	b.run("./attempt")
	b.settle()
	b.expect("old", "1")
}

// TestInstallFirmwareRollsBack offers the running firmware after another one has failed.
func TestInstallFirmwareRollsBack(t *testing.T) {
	long.Only(t)
	t.Parallel()
	// The other slot is still selected, because the device did not reboot.
	b := newBoard(t, "old", 0)
	b.write("flushed", "offline A 1 did not start")
	b.powerOn()
	b.write("B", "offline", "B.left", "3", "primary", "B")
	b.run("./attempt")
	b.settle()
	if b.read("result") != "0" || b.read("booted") != "A" || b.read("B.left") != "0" {
		t.Errorf("the result is %q, and slot %s runs after these steps:\n%s", b.read("result"), b.read("booted"), b.read("steps"))
	}

	// The first attempt has lost power, and the gateway is off. The other slot has rejected firmware.
	b = newBoard(t, "offline", 0)
	b.write("A", "offline", "B", "hangs", "flushed", "-", "attempts", "")
	b.settle()
	b.expect("offline", "0")
}

func TestInstallFirmwareRejectsAnotherImageThanTheOfferedOne(t *testing.T) {
	long.Only(t)
	t.Parallel()
	b := newBoard(t, "good", 0)
	b.write("flushed", "good A 0 did not start", "B", "older", "B.left", "3", "primary", "B", "attempts", "")
	b.settle()
	b.expect("old", "1 install-firmware: the device has fallen back, because the new firmware was not the offered one")
}

// TestInstallFirmwareRetries has the marker of an install whose last attempt was canceled.
func TestInstallFirmwareRetries(t *testing.T) {
	long.Only(t)
	t.Parallel()
	for _, marker := range []string{"good A 0 did not start", "other A 0 did not start"} {
		b := newBoard(t, "good", 0)
		b.write("flushed", marker)
		b.settle()
		b.expect("good", "0")
	}

	// The trial of another version must end before its fallback is overwritten.
	b := newBoard(t, "good", 0)
	b.write("flushed", "offline A 0 did not start", "B", "offline", "B.left", "3", "primary", "B")
	b.settle()
	if steps := b.read("steps"); strings.Index(steps, "mark-bad") > strings.Index(steps, "erase") || b.read("A") != "old" {
		t.Errorf("the old firmware was overwritten:\n%s", steps)
	}
	b.expect("good", "0")
}

// TestInstallFirmwareFindsAPublisher runs the second attempt in a real mesh. The file came from a laptop, which is off.
func TestInstallFirmwareFindsAPublisher(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const withRules = `
zyre roster init laptop --roster laptop
zyre roster add gw1 --role site,gateway --out gw1 --roster laptop --wait 0
zyre roster add lamp --role sensor --out lamp --roster laptop --wait 0
printf '%s\n' | zyre roster rules - --roster laptop --wait 0
cp laptop/roster gw1 && cp laptop/roster lamp
export ZYRE_ROSTER=lamp
zyre listen --roster gw1 &
`
	const withoutRoster = "umask 077; echo four long random words > secret; export ZYRE_SECRET_FILE=secret\n"
	rules := func(text string) string { return fmt.Sprintf(withRules, text) }
	for name, c := range map[string]struct {
		mesh   string
		counts bool
	}{
		"a role":        {rules(`Gateway  PUBLISH notes, fw*.bin,logs # the firmware`), true},
		"a member":      {rules(`gw1 * *`), true},
		"everybody":     {rules(`* publish fw.bin`), true},
		"no rules":      {rules(`# none`), true},
		"no permission": {rules(`laptop * *\nsensor publish fw.bin\ngateway call fw.bin\ngw1 publish fw # old, fw.bin`), false},
		"no wildcards":  {rules(`gateway publish fw?bin, fw[.]bin`), false},
		"an open mesh":  {"zyre publish boot_id --stay --expect lamp &\n", false},
		"a publisher":   {withoutRoster + "zyre publish boot_id --stay --expect lamp &\n", true},
		"a bystander":   {withoutRoster + "zyre listen &\n", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			wait, want := 0, "rejected"
			if c.counts {
				wait, want = 60, "committed"
			}
			b := &board{T: t, dir: t.TempDir()}
			b.write("install-firmware", installFirmware(t), "install-firmware.state", "new A 1", "boot_id", "2", "board.sh",
				fmt.Sprintf("wait_seconds=%d mesh_flags='--port %d'\n", wait, hosttest.FreePort(t))+`
slot() { echo B; }
commit() { echo committed; }
fall_back() { echo rejected; }
restart() { exit; }`)
			wantAll(t, runTour(t, b.dir, `ln -s /proc/uptime; export ZYRE_PORT=$(. ./board.sh; echo "${mesh_flags#* }")
`+c.mesh+`zyre receive inbox &
ZYRE_PORT=-1 ZYRE_ATTEMPT=2 ZYRE_FILE=inbox/fw.bin ZYRE_FILE_NAME=fw.bin ZYRE_FILE_SHA256=new ZYRE_PEER_MEMBER=laptop ZYRE_PEER_KEY=k ./install-firmware
`), "(?m)^"+want)
		})
	}
}
