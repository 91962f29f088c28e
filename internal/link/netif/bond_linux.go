package netif

import "os"

// isBondMember reports whether the interface is a member of a bond. Package net does not expose the
// kernel's IFF_SLAVE flag, but sysfs does.
func isBondMember(name string) bool {
	_, err := os.Stat("/sys/class/net/" + name + "/bonding_slave")
	return err == nil
}
