package usertext

import "fmt"

// Size formats a number of bytes for display, such as "1.5 MiB".
func Size(n int64) string {
	number, unit := scale(n)
	if n < 1024 || number >= 100 {
		return fmt.Sprintf("%.0f %s", number, unit)
	}
	return fmt.Sprintf("%.1f %s", number, unit)
}

// PreciseSize is like Size, but has up to four digits, and no trailing zeros. It is for limits, and for
// sizes that are compared with one.
func PreciseSize(n int64) string {
	number, unit := scale(n)
	return fmt.Sprintf("%.4g %s", number, unit)
}

// scale converts n to the largest binary unit of which it has at least one.
func scale(n int64) (number float64, unit string) {
	if n == 1 {
		return 1, "byte"
	}
	number = float64(n)
	for _, unit := range []string{"bytes", "KiB", "MiB", "GiB"} {
		if number < 1024 {
			return number, unit
		}
		number /= 1024
	}
	return number, "TiB"
}
