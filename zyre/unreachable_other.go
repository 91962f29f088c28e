//go:build !windows

package zyre

import "syscall"

// hostUnreachable lists the errors of a dial whose ARP requests are unanswered. macOS and the BSDs use the second.
var hostUnreachable = []error{syscall.EHOSTUNREACH, syscall.EHOSTDOWN}
