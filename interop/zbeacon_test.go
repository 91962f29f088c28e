//go:build interop

package interop

import (
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/zyre"
)

// On a link without IPv4, our node hears CZMQ's beacon in IPv6 mode, as C Zyre sends it, and
// CZMQ hears ours.
func TestBeaconsOfCZMQOverIPv6(t *testing.T) {
	a, b := twoHosts(t)
	id := zyre.ID{0: 0xC2, 15: 0x0F}
	program := compile(t, "czmq/zbeacon.c", "-lczmq", "-lzmq")
	argv := b.on(program, "eth0", "5670", "5a524501"+id.String()+"c000")
	cmd := exec.Command(argv[0], argv[1:]...)
	cmd.Stderr = t.Output()
	stdin, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	printed := make(chan string, 1)
	go func() {
		all, _ := io.ReadAll(stdout)
		printed <- string(all)
	}()
	r := a.doctor()
	_ = stdin.Close()
	heard := <-printed
	if err := cmd.Wait(); err != nil {
		t.Error(err)
	}

	// The port in the beacon is closed, so our node's connection is refused.
	if found := problems(t, &r, "tcp-refused"); len(found) == 1 && found[0].Peer != id {
		t.Errorf("%+v", found)
	}
	if len(r.Peers) != 1 || len(r.Peers[0].Heard) != 1 || !strings.HasPrefix(r.Peers[0].Heard[0].Address, "[fe80::") ||
		!strings.HasSuffix(r.Peers[0].Heard[0].Address, "%eth0]:49152") {
		t.Errorf("%+v", r.Peers)
	}
	ours, leaving := 0, 0
	for line := range strings.Lines(heard) {
		from, data, _ := strings.Cut(strings.TrimPrefix(line, "heard "), " ")
		if strings.HasPrefix(data, "5A524501"+r.ID.String()) && strings.HasPrefix(from, "fe80::") {
			ours++
			if strings.HasSuffix(strings.TrimSpace(data), "0000") {
				leaving++
			}
		}
	}
	if ours < 5 || leaving == 0 {
		t.Errorf("CZMQ heard %d beacons of ours, %d of them leaving:\n%s", ours, leaving, heard)
	}
}
