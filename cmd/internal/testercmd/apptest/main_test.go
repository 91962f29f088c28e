package apptest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// These arguments make the test binary run probe, unicastProbe, tcpProbe, hangProbe, or dial a host once.
const (
	probeArg   = "probe"
	unicastArg = "unicast"
	tcpArg     = "tcp"
	hangArg    = "hang"
	dialArg    = "dial"
)

func TestMain(m *testing.M) {
	if len(os.Args) == 2 && os.Args[1] == probeArg {
		fmt.Println(probe())
		os.Exit(1)
	}
	if len(os.Args) == 2 && os.Args[1] == unicastArg {
		fmt.Println(unicastProbe())
		os.Exit(1)
	}
	if len(os.Args) == 2 && os.Args[1] == tcpArg {
		fmt.Println(tcpProbe())
		os.Exit(1)
	}
	if len(os.Args) == 2 && os.Args[1] == hangArg {
		fmt.Println(hangProbe())
		os.Exit(1)
	}
	if len(os.Args) == 3 && os.Args[1] == dialArg {
		if _, err := net.DialTimeout("tcp", os.Args[2]+":7000", 500*time.Millisecond); err != nil {
			os.Exit(1)
		}
		return
	}
	if len(os.Args) > 2 && os.Args[1] == "tester" && os.Args[2] == "inject" {
		if err := Inject(context.Background(), strings.Join(os.Args[3:], " ")); err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		return
	}
	long.Overlap()
	hosttest.Main(m)
}

// probe broadcasts about 1 Mbit/s of numbered datagrams, and prints what happens to those of
// the one other host.
func probe() error {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{Port: 7000})
	if err != nil {
		return err
	}
	me := os.Getenv(hostVariable)
	go func() {
		number := 0
		for range time.Tick(10 * time.Millisecond) {
			number++
			_, _ = conn.WriteToUDP(fmt.Appendf(nil, "%s %1400d", me, number), &net.UDPAddr{IP: net.IPv4bcast, Port: 7000})
		}
	}()
	var address string
	var last int
	heard := time.Now()
	for buf := make([]byte, 2000); ; {
		size, from, err := conn.ReadFromUDP(buf)
		if err != nil {
			return err
		}
		var sender string
		var number int
		if _, err := fmt.Sscan(string(buf[:size]), &sender, &number); err != nil || sender == me {
			continue
		}
		switch {
		case address != from.IP.String():
			fmt.Println("hears", from.IP)
		case number < last:
			fmt.Println("the other begins again")
		case time.Since(heard) > time.Second:
			fmt.Println("a silence is over")
		case number > last+1:
			fmt.Println("a gap")
		}
		address, last, heard = from.IP.String(), number, time.Now()
	}
}

// unicastProbe sends timestamps to the other of two hosts, and prints the latency of those it receives.
func unicastProbe() error {
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{Port: 7000})
	if err != nil {
		return err
	}
	other := map[string]string{"1": "host-2", "2": "host-1"}[os.Getenv(hostVariable)]
	peer, err := net.ResolveUDPAddr("udp4", other+":7000")
	if err != nil {
		return err
	}
	go func() {
		for now := range time.Tick(100 * time.Millisecond) {
			_, _ = conn.WriteToUDP(now.AppendFormat(nil, time.RFC3339Nano), peer)
		}
	}()
	for buf := make([]byte, 100); ; {
		size, err := conn.Read(buf)
		if err != nil {
			return err
		}
		sent, err := time.Parse(time.RFC3339Nano, string(buf[:size]))
		if err != nil {
			return err
		}
		fmt.Println("received after", time.Since(sent))
	}
}

// tcpProbe keeps an idle connection from host-2 to host-1, and appends its events to the file "log".
func tcpProbe() error {
	log, err := os.Create("log")
	if err != nil {
		return err
	}
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	connect := listener.Accept
	if os.Getenv(hostVariable) == "2" {
		connect = func() (net.Conn, error) { return net.Dial("tcp", "host-1:7000") }
	}
	for range time.Tick(100 * time.Millisecond) {
		if conn, err := connect(); err == nil {
			fmt.Fprintln(log, "connected")
			_, err = conn.Read(make([]byte, 1))
			fmt.Fprintln(log, err)
		}
	}
	return nil
}

// hangProbe is a server on host-1 that only greets its clients. On other hosts, it waits without a timeout on
// an idle connection, and on one with a request that the server has not read. It also keeps making new
// connections. It prints the failures, and creates the files "connected" and "failed".
func hangProbe() error {
	if os.Getenv(hostVariable) == "1" {
		return greetClients()
	}
	var connected, failed sync.WaitGroup
	for name, request := range map[string]string{"idle": "", "unread": "request"} {
		connected.Add(1)
		failed.Go(func() {
			conn := dialGreeter(request)
			connected.Done()
			_, err := conn.Read(make([]byte, 1))
			fmt.Printf("%s: %v\n", name, err)
		})
	}
	connected.Wait()
	if err := os.WriteFile("connected", nil, 0o644); err != nil {
		return err
	}
	go func() {
		failed.Wait()
		_ = os.WriteFile("failed", nil, 0o644) // The test times out without it.
	}()
	for range time.Tick(300 * time.Millisecond) {
		conn, err := net.DialTimeout("tcp", "host-1:7000", 300*time.Millisecond)
		if err == nil {
			conn.Close()
		} else if errors.Is(err, syscall.ECONNREFUSED) {
			fmt.Println(err)
		}
	}
	return nil
}

func greetClients() error {
	listener, err := net.Listen("tcp", ":7000")
	if err != nil {
		return err
	}
	var open []net.Conn // The garbage collector would close them.
	defer func() { runtime.KeepAlive(open) }()
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		fmt.Fprint(conn, "!")
		open = append(open, conn)
	}
}

// dialGreeter retries until host-1 has accepted a connection. Keep-alive probes are off, because they would
// detect a half-open connection.
func dialGreeter(request string) net.Conn {
	dialer := net.Dialer{KeepAlive: -1}
	for range time.Tick(100 * time.Millisecond) {
		if conn, err := dialer.Dial("tcp", "host-1:7000"); err == nil {
			fmt.Fprint(conn, request)
			if _, err := conn.Read(make([]byte, 1)); err == nil {
				return conn
			}
		}
	}
	return nil
}
