package access

import (
	"crypto/sha256"
	"encoding/hex"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/curve"
)

// HostHeader contains the HostToken of a member's node. It is a claim, and is used only for diagnostics.
const HostHeader = "X-ZYRE-HOST"

// HostToken returns a value that is equal for the nodes of one key that run on one host, whichever addresses
// they use. It differs for each boot and network namespace, and is empty on systems other than Linux.
func HostToken(key curve.Key) string {
	const tokenBytes = 6
	boot, bootErr := os.ReadFile("/proc/sys/kernel/random/boot_id")
	namespace, namespaceErr := os.Readlink("/proc/self/ns/net")
	if bootErr != nil || namespaceErr != nil {
		return ""
	}
	sum := sha256.Sum256(slices.Concat(key[:], boot, []byte(namespace)))
	return hex.EncodeToString(sum[:tokenBytes])
}
