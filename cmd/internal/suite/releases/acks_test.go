//go:build long && unix

package releases

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// lostInFlight is the number of bytes that the sender must repeat.
const lostInFlight = 1 << 20

// TestAcknowledgmentsBetweenReleases has a sender that runs a, and a receiver that runs b. Their connection
// is reset with messages in flight. The sender's exit code 0 means that all were acknowledged.
func TestAcknowledgmentsBetweenReleases(t *testing.T) {
	const count = 200
	text := func(i int) string { return fmt.Sprintf("%d %s", i, strings.Repeat("x", 16<<10)) }
	send := func(m *mesh, a, b string) {
		inbox := fmt.Sprint("127.0.0.1:", hosttest.FreePort(m))
		proxy, wasReset := m.startLossyProxy(inbox)
		m.flags = append(m.flags, "--no-reverse")
		receiver := m.join(b, "listen", "--name=receiver", "--listen="+inbox, "--advertise=tcp://"+proxy)
		sender := m.startPipe(a)
		var requests sync.WaitGroup
		m.Cleanup(requests.Wait)
		requests.Go(func() { // the pipe blocks while the receiver's output is unread
			for i := range count {
				request(sender, "whisper", fields{"peer": "receiver", "text": text(i), "wait": 60})
			}
		})

		for i := range count {
			got := receiver.Expect(fields{"type": "WHISPER"})
			if !got.Has(fields{"frames": []string{text(i)}}) {
				m.Fatalf("got %.200s, want whisper %d", fmt.Sprint(got), i)
			}
		}
		requests.Wait()
		m.endInput(sender)
		select {
		case <-wasReset:
		default:
			m.Error("the messages did not pass the proxy")
		}
	}
	t.Run("open", func(t *testing.T) { bothWays(t, send) })
	t.Run("encrypted", func(t *testing.T) {
		bothWays(t, func(m *mesh, a, b string) {
			m.encrypt()
			send(m, a, b)
		})
	})
}

// startPipe starts zyre pipe, whose node connects to all nodes that have joined.
func (m *mesh) startPipe(program string) *hosttest.Process {
	m.Helper()
	return hosttest.StartWithInput(m.T, m.command(program, append([]string{"pipe", "--port=-1"}, m.flags...)...))
}

// request sends a request to zyre pipe. It has no ID, so a failure is printed on standard error.
func request(pipe *hosttest.Process, method string, params fields) {
	_ = json.NewEncoder(pipe.In).Encode(fields{"jsonrpc": "2.0", "method": method, "params": params}) // the test misses its effect
}

// startLossyProxy forwards connections to target. The first one that has carried lostInFlight bytes loses as
// many, and is then reset at both ends.
func (m *mesh) startLossyProxy(target string) (address string, wasReset <-chan struct{}) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check.NoError(m.T, err)
	m.Cleanup(func() { listener.Close() })
	reset := make(chan struct{})
	var once sync.Once
	forward := func(client net.Conn) {
		defer client.Close()
		server, err := net.Dial("tcp", target)
		if err != nil {
			return
		}
		defer server.Close()
		go func() {
			defer client.Close()
			io.Copy(client, server)
		}()
		if _, err := io.CopyN(server, client, lostInFlight); err != nil {
			return
		}
		once.Do(func() {
			io.CopyN(io.Discard, client, lostInFlight)
			close(reset)
			for _, conn := range []net.Conn{client, server} {
				conn.(*net.TCPConn).SetLinger(0)
				conn.Close()
			}
		})
		io.Copy(server, client)
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(client)
		}
	}()
	return listener.Addr().String(), reset
}
