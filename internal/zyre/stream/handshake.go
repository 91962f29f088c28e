package stream

import (
	"crypto/rand"
	"net"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/record"
)

// keyPrefix precedes the HKDF info of the record layer, which gives streams keys of their own.
const keyPrefix = "zyre stream 1 "

// handshake exchanges one request and one reply. With a certificate, they are the metadata of the
// CURVE commands INITIATE and READY, so they are encrypted and authenticated.
type handshake struct {
	nc      net.Conn
	cert    *curve.Cert   // nil without security
	timeout time.Duration // for each frame

	server  *curve.Server  // between readRequest and writeReply
	session *curve.Session // after the reply

	hasReceipts bool // both ends have agreed on receipts, even without a relay
	isPeerBlind bool // meaningful only with hasReceipts
}

func (x *handshake) write(body []byte) error {
	if err := x.nc.SetWriteDeadline(time.Now().Add(x.timeout)); err != nil {
		return err
	}
	return writeFrame(x.nc, body)
}

func (x *handshake) read() ([]byte, error) {
	if err := x.nc.SetReadDeadline(time.Now().Add(x.timeout)); err != nil {
		return nil, err
	}
	return readFrame(x.nc)
}

func (x *handshake) roundTrip(body []byte) ([]byte, error) {
	if err := x.write(body); err != nil {
		return nil, err
	}
	return x.read()
}

// call is the client's side. It fails unless the server owns key.
func (x *handshake) call(key curve.Key, r *request) (reply, error) {
	var answer []byte
	var err error
	if x.cert == nil {
		answer, err = x.roundTrip(r.encode())
	} else {
		answer, err = x.callSecurely(key, r.encode())
	}
	if err != nil {
		return reply{}, err
	}
	return parseReply(answer)
}

func (x *handshake) callSecurely(key curve.Key, metadata []byte) ([]byte, error) {
	client, err := curve.NewClient(x.cert, key, rand.Reader)
	if err != nil {
		return nil, err
	}
	hello, err := client.Hello(nil)
	if err != nil {
		return nil, err
	}
	welcome, err := x.roundTrip(hello)
	if err != nil {
		return nil, err
	}
	initiate, err := client.Initiate(nil, welcome, metadata)
	if err != nil {
		return nil, err
	}
	ready, err := x.roundTrip(initiate)
	if err != nil {
		return nil, err
	}
	metadata, x.session, err = client.Ready(ready)
	return metadata, err
}

// readRequest is the first half of the server's side. It returns the client's authenticated key.
func (x *handshake) readRequest() (key curve.Key, _ request, _ error) {
	body, err := x.read()
	if err == nil && x.cert != nil {
		key, body, err = x.answerHello(body)
	}
	if err != nil {
		return key, request{}, err
	}
	r, err := parseRequest(body)
	return key, r, err
}

func (x *handshake) answerHello(hello []byte) (key curve.Key, metadata []byte, err error) {
	x.server, err = curve.NewServer(x.cert, rand.Reader)
	if err != nil {
		return key, nil, err
	}
	welcome, err := x.server.Welcome(nil, hello)
	if err != nil {
		return key, nil, err
	}
	initiate, err := x.roundTrip(welcome)
	if err != nil {
		return key, nil, err
	}
	return x.server.Initiate(initiate)
}

// writeReply is the second half of the server's side.
func (x *handshake) writeReply(r *reply) (err error) {
	body := r.encode()
	if x.cert != nil {
		if body, x.session, err = x.server.Ready(nil, body); err != nil {
			return err
		}
	}
	return x.write(body)
}

// records returns the record layer after a successful handshake.
func (x *handshake) records(cipher record.Cipher) *record.Session {
	if x.cert == nil {
		return record.NewPlainSession()
	}
	derive := func(info string) [32]byte { return x.session.DeriveKey(keyPrefix + info) }
	return record.NewSession(cipher, derive, x.server != nil)
}
