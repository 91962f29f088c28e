package disk

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
)

// Identity returns a digest that two processes get only for the very same directory, or "" if there is none. Cloned
// machines have the same names, paths and inodes, so on Linux it depends on the running kernel instead. That also
// covers containers and bind mounts. claimant is the sender's key, so that no other sender can replay the digest.
func Identity(dir, claimant string) string {
	info, err := os.Stat(dir)
	if err != nil {
		return ""
	}
	place, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		host, _ := os.Hostname() // The inode still has to match.
		path, _ := RealPath(dir)
		place = []byte(host + "\x00" + path)
	}
	sum := sha256.Sum256(fmt.Append(place, " ", deviceOf(info), " ", VersionOf(info).Inode, " ", claimant))
	return hex.EncodeToString(sum[:sha256.Size/2])
}
