//go:build long && linux

package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// storedBoard replaces the functions of install-firmware. Each one that changes the board prints its name.
const storedBoard = `
slot() { echo "$SLOT"; }
is_running() { [ "$SLOT" = B ]; }
flash() { echo flash; }
commit() { echo commit; }
fall_back() { echo fall_back; }
restart() { echo restart; exit 1; }
zyre() { [ "$2" != list ] || echo gw1 gateway here; }
`

// The sample's board has flashed slot B from slot A, and has rebooted since. In an upgrade, the script of the
// new firmware finds the state that the release's has left.
func TestStoredFirmwareInstallFinishes(t *testing.T) {
	t.Parallel()
	const state = "board/install-firmware.state"
	script := string(check.Must(os.ReadFile("../../packaging/scripts/install-firmware")))
	for slot, want := range map[string]string{
		"B": "commit\n",
		"A": "commit\ninstall-firmware: the device has fallen back, because the new firmware did not start, or lost power\n",
	} {
		t.Run(slot, func(t *testing.T) {
			eachSampleWith(t, state, func(s *sample) {
				s.unpack("board")
				s.write("board/functions", storedBoard)
				s.write("board/boot-id", "the next boot")
				local := strings.NewReplacer("/etc/default/install-firmware", "./functions", "/proc/sys/kernel/random/boot_id", "boot-id")
				s.write("board/script", local.Replace(script))

				install := exec.CommandContext(s.Context(), "sh", "script")
				install.Dir = s.path("board")
				install.Env = []string{
					"PATH=" + os.Getenv("PATH"), "SLOT=" + slot, "ZYRE_ATTEMPT=2", "ZYRE_PEER_MEMBER=gw1", "ZYRE_FILE=fw.bin",
					"ZYRE_FILE_NAME=fw.bin", fmt.Sprintf("ZYRE_FILE_SHA256=%x", sha256.Sum256([]byte(s.read("board/fw.bin")))),
				}
				printed, err := install.CombinedOutput()
				check.Equal(s.T, "the output", string(printed), want)
				check.Equal(s.T, "the install has succeeded", err == nil, slot == "B")
				check.Equal(s.T, "the state afterwards", s.read(state), "-\n")
			})
		})
	}
}
