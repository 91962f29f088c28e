package beacon

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// echoProcess runs the second process of TestTwoProcessesHearEachOther. It answers every
// "ping N" with "pong N" until its input ends.
func echoProcess(port string) int {
	n, err := strconv.Atoi(port)
	if err != nil {
		return 2
	}
	e := newEar()
	b, err := Open(Config{Port: n, Interface: "lo"}, e)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer b.Close()
	ended := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		close(ended)
	}()
	fmt.Println("ready")
	for {
		select {
		case <-ended:
			return 0
		case p := <-e.heard:
			if s, ok := strings.CutPrefix(string(p.Data), "ping "); ok {
				b.Send([]byte("pong " + s))
			}
		}
	}
}

func TestTwoProcessesHearEachOther(t *testing.T) {
	exe, err := os.Executable()
	if err != nil {
		t.Skipf("cannot start itself: %v", err)
	}
	port := freePort(t)
	cmd := exec.Command(exe)
	cmd.Env = append(os.Environ(), "BEACON_TEST_ECHO="+strconv.Itoa(port))
	cmd.Stderr = os.Stderr
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Skipf("cannot start a process: %v", err)
	}
	if line, err := bufio.NewReader(stdout).ReadString('\n'); line != "ready\n" {
		t.Errorf("the other process said %q, %v", line, err)
	}
	// The other socket came first. Both must receive datagrams.
	e := newEar()
	b := open(t, port, e)
	for i := range 10 {
		b.Send(fmt.Appendf(nil, "ping %d", i))
		e.expectAll(t, fmt.Sprintf("ping %d", i), fmt.Sprintf("pong %d", i))
	}
	stdin.Close()
	if err := cmd.Wait(); err != nil {
		t.Errorf("the other process ended with %v", err)
	}
}

// expectRaw reads these datagrams, in any order, from a socket without a Beacon.
func expectRaw(t *testing.T, c *net.UDPConn, want ...string) {
	t.Helper()
	if err := c.SetReadDeadline(time.Now().Add(waitTimeout)); err != nil {
		t.Fatal(err)
	}
	buf := make([]byte, 1024)
	for len(want) > 0 {
		n, _, err := c.ReadFromUDPAddrPort(buf)
		i := slices.Index(want, string(buf[:n]))
		if err != nil || i < 0 {
			t.Errorf("a foreign socket heard %q, %v; want %q", buf[:n], err, want)
			return
		}
		want = slices.Delete(want, i, i+1)
	}
}
