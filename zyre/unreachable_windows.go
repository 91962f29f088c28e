package zyre

import (
	"syscall"

	"golang.org/x/sys/windows"
)

// hostUnreachable lists the errors of a dial whose ARP requests are unanswered. Only a Config.Network returns those
// of package syscall.
var hostUnreachable = []error{
	windows.WSAEHOSTUNREACH, windows.WSAEHOSTDOWN, windows.WSAETIMEDOUT, windows.ERROR_HOST_UNREACHABLE,
	syscall.EHOSTUNREACH, syscall.EHOSTDOWN,
}
