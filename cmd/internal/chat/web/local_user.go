package web

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"strings"
)

// socketTableReads is how often Linux's table of sockets is read. It may omit a socket while others are
// being closed.
const socketTableReads = 3

// A loopbackConn is a TCP connection within this machine.
type loopbackConn struct {
	client, server netip.AddrPort
}

// isFromUser reports whether the client's socket belongs to a user. It asks the system, so it also works for
// a browser in a sandbox, which may be unable to read any file that could carry a secret.
func (c loopbackConn) isFromUser(ctx context.Context, uid int) (bool, error) {
	switch runtime.GOOS {
	case "windows":
		return true, nil // only administrators can read another user's command line
	case "linux", "android":
		return c.isInProc(uid)
	}
	return c.isListedByLsof(ctx, uid)
}

func (c loopbackConn) isInProc(uid int) (bool, error) {
	for range socketTableReads {
		for _, file := range []string{"/proc/net/tcp", "/proc/net/tcp6"} {
			table, err := os.ReadFile(file)
			if err != nil && !errors.Is(err, fs.ErrNotExist) { // IPv6 may be turned off
				return false, err
			}
			if owner, ok := c.ownerIn(string(table)); ok {
				return owner == strconv.Itoa(uid), nil
			}
		}
	}
	return false, errors.New("/proc/net/tcp does not list the connection")
}

// ownerIn returns the user ID of the client's socket in a table from /proc/net. It ignores a closed
// socket, which Linux attributes to root.
func (c loopbackConn) ownerIn(table string) (uid string, ok bool) {
	const localColumn, remoteColumn, stateColumn, uidColumn = 1, 2, 3, 7
	const established = "01"
	for line := range strings.Lines(table) {
		row := strings.Fields(line)
		if len(row) <= uidColumn || row[stateColumn] != established {
			continue
		}
		if procAddress(row[localColumn]) == c.client && procAddress(row[remoteColumn]) == c.server {
			return row[uidColumn], true
		}
	}
	return "", false
}

// procAddress parses an address such as 0100007F:1F90, whose IP address consists of 32-bit words in the
// machine's byte order. It returns the zero value for anything else.
func procAddress(text string) netip.AddrPort {
	const wordDigits = 8
	words, digits, _ := strings.Cut(text, ":")
	var raw []byte
	for word := range slices.Chunk([]byte(words), wordDigits) {
		n, err := strconv.ParseUint(string(word), 16, 32)
		if err != nil {
			return netip.AddrPort{}
		}
		raw = binary.NativeEndian.AppendUint32(raw, uint32(n))
	}
	ip, ok := netip.AddrFromSlice(raw)
	port, err := strconv.ParseUint(digits, 16, 16)
	if !ok || err != nil {
		return netip.AddrPort{}
	}
	return netip.AddrPortFrom(ip.Unmap(), uint16(port))
}

// isListedByLsof is for macOS and the BSDs, whose own interfaces need cgo or undocumented structures.
func (c loopbackConn) isListedByLsof(ctx context.Context, uid int) (bool, error) {
	program := "lsof"
	if runtime.GOOS == "darwin" {
		program = "/usr/sbin/lsof"
	}
	port := strconv.Itoa(int(c.client.Port()))
	names, err := exec.CommandContext(ctx, program, "-nPw", "-Fn", "-a", "-u", strconv.Itoa(uid), "-iTCP:"+port).Output()
	_, hasRun := errors.AsType[*exec.ExitError](err) // lsof also fails if it finds nothing
	if err != nil && !hasRun {
		return false, err
	}
	return slices.Contains(strings.Fields(string(names)), fmt.Sprintf("n%s->%s", c.client, c.server)), nil
}
