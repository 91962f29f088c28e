//go:build unix

package execute

import (
	"encoding/json"
	"io"
	"net"
	"os"
	"syscall"
	"time"
)

// A request is sent from zyre to a guard. With Args, it starts a command and follows the command's
// three file descriptors; without, it renews the deadline. Strings are sent as bytes, because JSON
// corrupts invalid UTF-8.
type request struct {
	Path  []byte
	Dir   []byte
	Args  [][]byte
	Env   [][]byte
	Group int // the process group that a command under a lease joins; zero for a new one
	Until time.Duration

	ReportSIGTERM bool // from now on, the guard reports each SIGTERM that it receives
}

// A response is sent from a guard to zyre: one when the command starts, one when it exits, and an empty one
// after its last leftover has exited.
type response struct {
	Errno   syscall.Errno // why it could not start
	Group   int           // the process group that it started in
	Status  syscall.WaitStatus
	Overdue bool // the guard stopped it because of its deadline
	Left    bool // other processes still run

	Signaled bool // see Command.Signaled

	GotSIGTERM bool // the guard has received that signal; such a response can arrive at any time
}

// channel is one end of the socket between zyre and a guard. One goroutine may send while another
// receives.
type channel struct {
	conn    *net.UnixConn
	decoder *json.Decoder
	files   []int // the descriptors received last
}

// socketPair returns two connected sockets that no child inherits.
func socketPair() (parent, child *os.File, err error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, os.NewSyscallError("socketpair", err)
	}
	syscall.CloseOnExec(fds[0])
	syscall.CloseOnExec(fds[1])
	return os.NewFile(uintptr(fds[0]), "guard"), os.NewFile(uintptr(fds[1]), "zyre"), nil
}

// newChannel returns a channel on a copy of a socket.
func newChannel(socket *os.File) (*channel, error) {
	conn, err := net.FileConn(socket)
	if err != nil {
		return nil, err
	}
	local, ok := conn.(*net.UnixConn)
	if !ok {
		return nil, syscall.EPROTOTYPE
	}
	c := &channel{conn: local}
	c.decoder = json.NewDecoder(c)
	return c, nil
}

func (c *channel) send(message any) error { return json.NewEncoder(c.conn).Encode(message) }

func (c *channel) receive(message any) error { return c.decoder.Decode(message) }

// sendFiles passes file descriptors. They need a data byte to accompany them, which is a space because
// JSON ignores that.
func (c *channel) sendFiles(files [3]*os.File) error {
	rights := syscall.UnixRights(int(files[0].Fd()), int(files[1].Fd()), int(files[2].Fd()))
	_, _, err := c.conn.WriteMsgUnix([]byte(" "), rights, nil)
	return err
}

// Read feeds the decoder, and stores any file descriptors that arrive.
func (c *channel) Read(b []byte) (int, error) {
	control := make([]byte, syscall.CmsgSpace(3*4))
	n, controlSize, _, _, err := c.conn.ReadMsgUnix(b, control)
	if err != nil {
		return 0, err
	}
	if n == 0 {
		return 0, io.EOF
	}
	messages, err := syscall.ParseSocketControlMessage(control[:controlSize])
	if err == nil && len(messages) > 0 {
		c.files, err = syscall.ParseUnixRights(&messages[0])
	}
	return n, err
}

// convert turns strings into bytes, or bytes into strings.
func convert[To, From string | []byte](texts []From) []To {
	converted := make([]To, len(texts))
	for i, text := range texts {
		converted[i] = To(text)
	}
	return converted
}
