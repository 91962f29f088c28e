//go:build (!linux && !darwin) || portable

package link

func unackedBytes(int) int { return 0 }
func limitUnsent(_, _ int) {}
