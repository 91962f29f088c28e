package content_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

// noise returns incompressible bytes.
func noise(seed byte, size int) []byte {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{seed}).Read(data)
	return data
}

// logText returns lines that compress to about a tenth.
func logText(size int) []byte {
	var text []byte
	for i := 0; len(text) < size; i++ {
		text = fmt.Appendf(text, "time=%d level=INFO unit=pump-%d msg=\"reading stored\"\n", 1000*i, i*i%7)
	}
	return text[:size]
}

// withInsertion returns a copy of data with 1000 new bytes at an offset.
func withInsertion(data []byte, at int) []byte {
	return slices.Concat(data[:at], noise(byte(at), 1000), data[at:])
}

// update publishes a version of a file, and returns the time until the receivers have it.
func update(t *testing.T, from *simulatedHost, data []byte, to ...*simulatedHost) time.Duration {
	t.Helper()
	began := time.Now()
	if err := from.files.PublishReader(bytes.NewReader(data), "f"); err != nil {
		t.Fatal(err)
	}
	awaitVersion(t, data, to...)
	return time.Since(began)
}

func awaitVersion(t *testing.T, data []byte, at ...*simulatedHost) {
	t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for _, h := range at {
		path := filepath.Join(h.inbox, "f")
		for info, err := os.Stat(path); err != nil || info.Size() != int64(len(data)); info, err = os.Stat(path) {
			if time.Now().After(deadline) {
				t.Fatalf("%s lacks the version", h)
			}
			time.Sleep(100 * time.Millisecond)
		}
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, data) {
			t.Fatalf("%s has another content: %v", h, err)
		}
	}
}

// The link would take ten seconds for the plain file.
func TestTextIsCompressed(t *testing.T) {
	for name, size := range map[string]int{"chunks": 1 << 20, "pieces": 4 << 20} {
		t.Run(name, func(t *testing.T) {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				hosts := simulatedHosts(lan, zyretest.Link{Rate: size / 10}, "ann", "bob")
				if took := update(t, hosts[0], logText(size), hosts[1]); took > 3*time.Second {
					t.Errorf("the file took %v", took)
				}
				if st := hosts[0].files.Stats(); st.SentBytes != uint64(size) {
					t.Errorf("want the bytes of the file: %+v", st)
				}
			})
		})
	}
}

func TestDeltaUpdateSendsOnlyNewData(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := simulatedHosts(lan, zyretest.Link{Rate: 200_000}, "ann", "bob")
		ann, bob := hosts[0], hosts[1]
		data := noise(1, 1<<20)
		update(t, ann, data, bob)
		step := func(what string, next []byte) {
			before := ann.files.Stats()
			took := update(t, ann, next, bob)
			time.Sleep(time.Second)
			st := ann.files.Stats()
			sent, had := st.SentBytes-before.SentBytes, st.HadBytes-before.HadBytes
			if sent > 12_000 || sent+had != uint64(len(next)) || st.SharedBytes != 0 || took > 3*time.Second {
				t.Errorf("%s: %d bytes sent and %d there, in %v: %+v", what, sent, had, took, st)
			}
			data = next
		}
		step("inserted", withInsertion(data, 300_001))
		step("removed", data[70_001:])
		step("grown", withInsertion(data, len(data)))
		for _, h := range hosts {
			h.Stop()
		}
		for _, h := range hosts {
			h.Start()
		}
		step("after a restart", withInsertion(data, 5))
	})
}

// Three receivers each have one of two old versions, and two have none.
func TestEightReceiversAreUpdated(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := simulatedHosts(lan, zyretest.Link{Rate: 1_000_000}, "ann", "a", "b", "c", "d", "e", "f", "g", "h")
		ann, all := hosts[0], hosts[1:]
		first := noise(1, 600_000)
		second := withInsertion(first, 100_001)
		third := withInsertion(second, 400_002)
		all[6].Stop()
		all[7].Stop()
		update(t, ann, first, all[:6]...)
		time.Sleep(time.Second)

		for _, h := range all[:3] {
			h.Stop()
		}
		before := ann.files.Stats()
		update(t, ann, second, all[3:6]...)
		time.Sleep(time.Second)
		if sent := ann.files.Stats().SentBytes - before.SentBytes; sent > 12_000 {
			t.Errorf("three receivers with one old version were sent %d bytes", sent)
		}

		lan.Partition(ann.Host)
		for _, h := range all {
			h.Start()
		}
		ann.Stop()
		ann.Start()
		update(t, ann, third)
		lan.Heal()
		awaitVersion(t, third, all...)
		moved := ann.files.Stats().SentBytes
		for _, h := range all {
			moved += h.files.Stats().PassedBytes
		}
		if most := uint64(2*len(third) + 100_000); moved > most {
			t.Errorf("%d bytes were sent, want at most %d", moved, most)
		}
	})
}

// Each version needs two seconds on the link, and has nothing in common with the last.
func TestAFileThatKeepsChangingArrives(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := simulatedHosts(lan, zyretest.Link{Rate: 100_000}, "ann", "bob")
		const size, versions = 200_000, 12
		update(t, hosts[0], noise(0, size), hosts[1])
		for i := 1; i <= versions; i++ {
			update(t, hosts[0], noise(byte(i), size+i))
			time.Sleep(time.Second)
		}
		info, err := os.Stat(filepath.Join(hosts[1].inbox, "f"))
		if err != nil || info.Size() < size+versions/2 {
			t.Errorf("no recent version has arrived: %v, %v", info, err)
		}
		awaitVersion(t, noise(versions, size+versions), hosts[1])
	})
}

func TestAKilledUpdateResumes(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		hosts := simulatedHosts(lan, zyretest.Link{Rate: 50_000}, "ann", "bob")
		ann, bob := hosts[0], hosts[1]
		old := noise(1, 500_000)
		update(t, ann, old, bob)
		next := slices.Concat(old[:200_000], noise(2, 500_000), old[200_000:])
		update(t, ann, next)
		time.Sleep(7 * time.Second)
		if sent := int(ann.files.Stats().SentBytes) - len(old); sent < 200_000 {
			t.Fatalf("only %d bytes were sent before the kill", sent)
		}
		bob.Kill()
		bob.Start()
		awaitVersion(t, next, bob)
		if sent := int(ann.files.Stats().SentBytes) - len(old); sent > 700_000 {
			t.Errorf("%d bytes were sent for 500 000 new ones", sent)
		}
	})
}
