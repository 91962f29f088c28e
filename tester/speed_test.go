package tester

import (
	"testing"
	"time"
)

// BenchmarkMesh plays 100 nodes on bad Wi-Fi for a minute, and the recovery afterwards.
func BenchmarkMesh(b *testing.B) {
	for b.Loop() {
		sc, err := Draw(1, Options{Profile: "wifi", Nodes: 100, Span: time.Minute})
		if err != nil {
			b.Fatal(err)
		}
		if r := Play(sc, Watch{}); r.Failure != nil {
			b.Fatal(r.Failure)
		}
	}
}
