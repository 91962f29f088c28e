package link

import (
	"errors"
	"fmt"
	"io"
	"net/netip"

	"github.com/go-zeromq/zmq4"
)

// mechanism is a security mechanism as it was configured. One serves any
// number of connections.
type mechanism interface {
	// name is the mechanism name in the greeting, up to 20 bytes.
	name() string
	// session begins the handshake of one connection. remote is the peer's
	// address.
	session(cfg *Config, remote netip.AddrPort) session
}

// session is a mechanism's part in one connection. zmq4.Open calls Handshake,
// which must have checked the peer with Config.checkPeer when it returns nil.
type session interface {
	zmq4.Security
	peer() peer
	// boxes returns nil unless each frame is encrypted individually.
	boxes() boxes
}

// boxes encrypts and decrypts single frames after the handshake, as standard CURVE does.
// Each direction is used by one goroutine at a time, in order. A record is a
// frame's flags, MORE and COMMAND as in the header of a plain one, and its body.
type boxes interface {
	// overhead returns how many bytes encryption adds to a record.
	overhead() int
	// seal appends the frame, header included, that carries a record. It does
	// not keep the record, but may change it.
	seal(dst, record []byte) []byte
	// open appends the record that the body of a received frame carries, which
	// is neither kept nor changed.
	open(dst, body []byte) ([]byte, error)
}

// nullMechanism is the NULL mechanism: both sides send READY, without authentication. RFC 23, "The
// NULL Security Mechanism".
type nullMechanism struct{}

func (nullMechanism) name() string { return string(zmq4.NullSecurity) }

func (nullMechanism) session(cfg *Config, _ netip.AddrPort) session { return &nullSession{cfg: cfg} }

type nullSession struct {
	plainCommands
	cfg    *Config
	remote peer
}

func (*nullSession) Type() zmq4.SecurityType { return zmq4.NullSecurity }
func (s *nullSession) peer() peer            { return s.remote }
func (s *nullSession) boxes() boxes          { return nil }

// Handshake sends our READY without waiting for the peer's.
func (s *nullSession) Handshake(conn *zmq4.Conn, _ bool) error {
	if err := conn.SendCmd(zmq4.CmdReady, appendMetadata(make([]byte, 0, 64), s.cfg)); err != nil {
		return err
	}
	body, err := receiveCommand(conn, zmq4.CmdReady)
	if err != nil {
		return err
	}
	s.remote, err = parseMetadata(body)
	if err != nil {
		return err
	}
	if err := s.cfg.checkPeer(&s.remote); err != nil {
		return err
	}
	conn.Peer.Meta = socketMetadata[s.remote.socket]
	return nil
}

// socketMetadata holds the only property that zmq4 needs after a handshake, for each socket type. It only
// reads them, so connections share these maps.
var socketMetadata = func() map[SocketType]zmq4.Metadata {
	all := map[SocketType]zmq4.Metadata{}
	for socket := range compatibleWith {
		all[socket] = zmq4.Metadata{socketProperty: string(socket)}
	}
	return all
}()

// receiveCommand reads the next handshake command, which must have the given name, and returns its body.
func receiveCommand(conn *zmq4.Conn, want string) ([]byte, error) {
	cmd, err := receiveAnyCommand(conn)
	if err != nil {
		return nil, err
	}
	if cmd.Name != want {
		return nil, unexpectedCommand(cmd, want)
	}
	return cmd.Body, nil
}

// receiveAnyCommand reads the next handshake command.
func receiveAnyCommand(conn *zmq4.Conn) (zmq4.Cmd, error) {
	cmd, err := conn.RecvCmd()
	if errors.Is(err, zmq4.ErrBadCmd) {
		err = fmt.Errorf("%w: truncated command name", ErrProtocol)
	}
	return cmd, err
}

// unexpectedCommand returns the error for cmd, which has arrived in place of want.
func unexpectedCommand(cmd zmq4.Cmd, want string) error {
	if cmd.Name == zmq4.CmdError {
		return peerError(cmd.Body)
	}
	return fmt.Errorf("%w: got command %q, expected %s", ErrProtocol, cmd.Name, want)
}

// plainCommands makes zmq4 pass handshake commands through unchanged. The sessions do the work
// of their mechanism in Handshake and boxes.
type plainCommands struct{}

func (plainCommands) Encrypt(w io.Writer, b []byte) (int, error) { return w.Write(b) }
func (plainCommands) Decrypt(w io.Writer, b []byte) (int, error) { return w.Write(b) }
