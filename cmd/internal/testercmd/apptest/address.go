package apptest

import (
	"fmt"
	"net/netip"
)

// Host I has the address 10.77.0.I. Address faults add 1 to spareAddresses times addressStep, in turn.
const (
	addressStep    = 50
	spareAddresses = 3
)

// hostAddress returns the address at an offset from the original one of a host.
func hostAddress(number, offset int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, 77, 0, byte(number + offset)})
}

// workloadNumber returns the number in the workload's address. It follows those of the hosts and the check.
func workloadNumber(hosts int) int { return hosts + 2 }

// nameOfAddress returns the name of the host that an address is reserved for. The host need not be using it,
// because a program may report its leader's address from before an address fault.
func nameOfAddress(address netip.Addr, hosts int) (string, error) {
	if address == hostAddress(workloadNumber(hosts), 0) {
		return workloadName, nil
	}
	for number := 1; number <= hosts; number++ {
		for move := range spareAddresses + 1 {
			if address == hostAddress(number, move*addressStep) {
				return HostName(number), nil
			}
		}
	}
	return "", fmt.Errorf("no host has the address %v: the hosts start with %v to %v", address, hostAddress(1, 0), hostAddress(hosts, 0))
}
