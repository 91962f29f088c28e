package metrics_test

import (
	"fmt"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyre/metrics"
	"github.com/zyremesh/go-zyre/zyretest"
)

// BenchmarkCall shows what it costs to count a call on both sides.
func BenchmarkCall(b *testing.B) {
	for _, isCounted := range []bool{false, true} {
		b.Run(fmt.Sprint("counted=", isCounted), func(b *testing.B) {
			nodes := zyretest.Mesh(b, 2)
			if isCounted {
				for _, node := range nodes {
					b.Cleanup(metrics.New(node, metrics.Options{}).Close)
				}
			}
			caller := meshtest.Attach(b, nodes[0])
			check.Must(meshtest.Attach(b, nodes[1]).Serve("echo", echo))
			body := make([]byte, 64)
			b.ReportAllocs()
			for b.Loop() {
				check.Must(caller.Call(b.Context(), "echo", body))
			}
		})
	}
}
