//go:build !linux && !darwin

package link

func unconfirmed(int) int  { return 0 }
func limitUnsent(_, _ int) {}
