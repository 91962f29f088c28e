//go:build long && linux

package strangers

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The addresses of the two hosts. Neither has a route to anywhere else.
const (
	userAddress     = "10.9.0.1"
	strangerAddress = "10.9.0.2"
)

// programVariable passes the directory of zyre to the process that runs one row.
const programVariable = "ZYRE_TEST_STRANGERS_PROGRAM"

// inNamespace returns a command that runs in a new network namespace, with the right to configure it.
func inNamespace(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}},
		GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	return cmd
}

// runInNamespace runs a test in a copy of the test program, whose network namespace becomes the stranger's host.
func runInNamespace(t *testing.T, bin string) {
	pattern := strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^")
	child := inNamespace(check.Must(os.Executable()), "-test.v", "-test.timeout=3m", "-test.run=^"+pattern+"$")
	child.Env = append(os.Environ(), programVariable+"="+bin)
	out, err := child.CombinedOutput()
	hasResult := func(result string) bool { return err == nil && strings.Contains(string(out), result+": "+t.Name()+" ") }
	if hasResult("SKIP") {
		t.Skipf("%s", out)
	}
	if !hasResult("PASS") {
		t.Errorf("%v\n%s", err, out)
	}
}

// A host is a network namespace with a home directory.
type host struct {
	t    *testing.T
	pid  int // a process in the namespace
	home string
}

// newLAN connects the namespace of this process with a new one.
func newLAN(t *testing.T) (user, stranger *host) {
	if len(check.Must(net.InterfaceAddrs())) > 0 {
		t.Fatalf("this is not a new network namespace: unset %s", programVariable)
	}
	holder := exec.Command("cat")
	holder.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNET}
	hosttest.StartWithInput(t, holder)
	user = &host{t: t, pid: holder.Process.Pid, home: t.TempDir() + "/" + mine("path")}
	stranger = &host{t: t, pid: os.Getpid(), home: t.TempDir()}
	hosttest.Mkdir(t, user.home, 0o700)

	// Without an IPv6 address, all traffic passes the tap.
	const plug = "ip -batch - <<END\n%s\nlink set lo up\nlink set eth0 addrgenmode none\naddress add %s/24 brd + dev eth0\nlink set eth0 up\nEND"
	stranger.must(fmt.Sprintf(plug, fmt.Sprint("link add eth0 type veth peer name eth0 netns ", user.pid), strangerAddress))
	user.must(fmt.Sprintf(plug, "", userAddress))
	check.Eventually(t, "the link is up", func() bool {
		return check.Must(net.InterfaceByName("eth0")).Flags&net.FlagRunning != 0
	})
	return user, stranger
}

// A process is a script that has started. The end of the test kills it, along with its children.
type process struct {
	cmd    *exec.Cmd
	stdin  io.WriteCloser
	output hosttest.Buffer
	exited chan struct{}
}

// start starts a script in the home directory. Its standard input provides the given text, and stays open.
func (h *host) start(script, input string) *process {
	p := &process{exited: make(chan struct{})}
	p.cmd = exec.Command("nsenter", "--net", "--target", strconv.Itoa(h.pid), "sh", "-ec", script)
	p.cmd.Dir = h.home
	p.cmd.Env = append(hosttest.HomeEnv(h.home), "PATH="+os.Getenv(programVariable)+":"+os.Getenv("PATH"),
		"TMPDIR="+h.t.TempDir(), "BROWSER=true", "USER_HOST="+userAddress, "STRANGER_HOST="+strangerAddress)
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	p.cmd.Stdout = &p.output
	p.cmd.Stderr = &p.output
	p.stdin = check.Must(p.cmd.StdinPipe())
	check.NoError(h.t, p.cmd.Start())
	fmt.Fprint(p.stdin, input)
	go func() {
		defer close(p.exited)
		p.cmd.Wait()
	}()
	h.t.Cleanup(func() {
		syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL)
		<-p.exited
		if h.t.Failed() {
			h.t.Logf("$ %s\n%.3000s", script, &p.output)
		}
	})
	return p
}

// wait waits until the script has exited, and returns its exit code.
func (p *process) wait() int {
	<-p.exited
	return p.cmd.ProcessState.ExitCode()
}

// must runs a script that has to succeed.
func (h *host) must(script string) {
	if script != "" && h.start(script, "").wait() != 0 {
		h.t.Fatalf("the script has failed: %s", script)
	}
}

// A tap records the packets that arrive at the stranger's host.
type tap struct {
	socket int

	mu      sync.Mutex
	packets []byte // guarded by mu
}

func newTap(t *testing.T) *tap {
	ipv4 := binary.NativeEndian.Uint16([]byte{0x08, 0x00}) // in network byte order
	socket := check.Must(unix.Socket(unix.AF_PACKET, unix.SOCK_DGRAM|unix.SOCK_NONBLOCK|unix.SOCK_CLOEXEC, 0))
	check.NoError(t, unix.Bind(socket, &unix.SockaddrLinklayer{Protocol: ipv4, Ifindex: check.Must(net.InterfaceByName("eth0")).Index}))
	tp := &tap{socket: socket}
	file := os.NewFile(uintptr(socket), "tap")
	t.Cleanup(func() { file.Close() })
	go check.Must(file.SyscallConn()).Read(func(uintptr) bool {
		tp.recorded() // before the socket's buffer overflows
		return false
	})
	return tp
}

// recorded returns all UDP and TCP packets from the user's host, except for the resets with which its kernel
// refuses connections.
func (tp *tap) recorded() []byte {
	const protocolOffset, sourceOffset, tcpFlagsOffset, reset = 9, 12, 20 + 13, 0x04
	tp.mu.Lock()
	defer tp.mu.Unlock()
	var packet [1 << 16]byte
	for {
		n, err := unix.Read(tp.socket, packet[:])
		if err != nil {
			return tp.packets
		}
		protocol := packet[protocolOffset]
		isSent := protocol == unix.IPPROTO_UDP || protocol == unix.IPPROTO_TCP && packet[tcpFlagsOffset]&reset == 0
		if isSent && net.IP(packet[sourceOffset:][:net.IPv4len]).String() == userAddress {
			tp.packets = append(tp.packets, packet[:n]...)
		}
	}
}
