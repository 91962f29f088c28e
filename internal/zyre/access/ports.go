package access

import (
	"math"
	"strconv"
	"strings"
)

// PortPrefix starts the object of a rule about a stream's port, as in "serve port:80". The name of
// a service cannot contain a colon, so ports and services never collide.
const PortPrefix = "port:"

// Port returns the object that rules use for a port of Node.Listen.
func Port(port uint16) string { return PortPrefix + strconv.Itoa(int(port)) }

// CanMatchPort reports whether the object of a rule covers any port, for some member.
func CanMatchPort(object string) bool {
	p := newPattern(Call, strings.ReplaceAll(object, ownName, Any))
	for port := range uint16(math.MaxUint16) {
		if p.matches("", Port(port+1)) {
			return true
		}
	}
	return false
}
