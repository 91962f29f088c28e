package link

import "testing"

func benchmarkCurve(b *testing.B, size int, share bool) {
	d, r := curveConfigs(b)
	benchmarkThroughputOf(b, d, r, size, share)
}

// BenchmarkStandardCurveThroughput64B measures a connection to a peer without the record layer.
func BenchmarkStandardCurveThroughput64B(b *testing.B) {
	d, r := offering(b, standardOnly, standardOnly)
	benchmarkThroughputOf(b, d, r, 64, false)
}

func BenchmarkCurveThroughput64B(b *testing.B)         { benchmarkCurve(b, 64, false) }
func BenchmarkCurveThroughput1KiB(b *testing.B)        { benchmarkCurve(b, 1<<10, false) }
func BenchmarkCurveThroughput64KiB(b *testing.B)       { benchmarkCurve(b, 64<<10, false) }
func BenchmarkCurveThroughput64KiBShared(b *testing.B) { benchmarkCurve(b, 64<<10, true) }

func BenchmarkCurveRoundTrip(b *testing.B) {
	d, r := curveConfigs(b)
	benchmarkRoundTrip(b, d, r)
}

// BenchmarkCurveOpen measures greeting and handshake of a connection, both ends together.
func BenchmarkCurveOpen(b *testing.B) {
	d, r := curveConfigs(b)
	b.ReportAllocs()
	for b.Loop() {
		client, server := pipe(b)
		c, a := shake(b, client, server, d, r)
		c.Close()
		a.Close()
	}
}
