//go:build unix

package execute

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
)

// headBytes is how much of a program is read to identify its format.
const headBytes = 256

// explainStart finds out why the program at path, which may be relative to dir, did not start. The
// errno alone misleads: for example, ENOENT may refer to an interpreter instead of the program.
func explainStart(errno syscall.Errno, dir, path string) error {
	file := path
	if !filepath.IsAbs(path) {
		file = filepath.Join(dir, path)
	}
	info, err := os.Stat(file)
	switch {
	case err != nil && errno == syscall.ENOENT:
		return fmt.Errorf("%s does not exist", path)
	case err != nil || !info.Mode().IsRegular():
	case errno == syscall.EACCES && info.Mode()&0o111 == 0:
		return fmt.Errorf("%s is not executable: run chmod +x on it", path)
	case errno == syscall.ENOENT || errno == syscall.ENOEXEC:
		head, _ := disk.ReadHead(file, headBytes) // Without it, the explanation is only less specific.
		return fmt.Errorf("%s %s", path, formatProblem(errno, head))
	}
	return fmt.Errorf("starting %s: %w", path, errno)
}

// formatProblem describes what is wrong with a program that begins with head.
func formatProblem(errno syscall.Errno, head []byte) string {
	line, _, _ := strings.Cut(string(head), "\n")
	interpreter, isScript := strings.CutPrefix(line, "#!")
	switch {
	case isScript && strings.HasSuffix(line, "\r"):
		return "has Windows line endings, which break its #! line: save it with LF line endings"
	case isScript:
		return fmt.Sprintf("needs the interpreter %q, which is missing or cannot run", strings.TrimSpace(interpreter))
	case strings.HasPrefix(line, "\ufeff#!"):
		return "has a byte-order mark before its #! line: save it without one"
	case errno == syscall.ENOENT:
		return "needs a dynamic loader that this host lacks: build it for this system, or link it statically"
	case bytes.IndexByte(head, 0) >= 0:
		return fmt.Sprintf("is %s, which this host cannot run: build it for the system and architecture %s/%s",
			binaryFormat(head), runtime.GOOS, runtime.GOARCH)
	}
	return "is not an executable: a script needs a first line such as #!/bin/sh"
}

// elfMachines names the common architectures. Package debug/elf knows all, but is too large for a router.
var elfMachines = map[uint16]string{
	3: "386", 8: "mips", 20: "ppc", 21: "ppc64", 22: "s390", 40: "arm", 62: "x86_64", 183: "aarch64", 243: "riscv", 258: "loongarch",
}

func binaryFormat(head []byte) string {
	const byteOrderOffset, machineOffset, bigEndian = 5, 18, 2
	has := func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }
	switch {
	case has("\x7fELF") && len(head) >= machineOffset+2:
		var order binary.ByteOrder = binary.LittleEndian
		if head[byteOrderOffset] == bigEndian {
			order = binary.BigEndian
		}
		return "an ELF binary for " + cmp.Or(elfMachines[order.Uint16(head[machineOffset:])], "another architecture")
	case has("\xcf\xfa\xed\xfe"), has("\xca\xfe\xba\xbe"):
		return "a macOS binary"
	case has("MZ"):
		return "a Windows binary"
	}
	return "a binary in an unknown format"
}
