// Package preset fills in the defaults of configurations.
package preset

import "cmp"

// Set assigns preset to *field if the field is zero, empty or negative.
func Set[T cmp.Ordered](field *T, preset T) {
	var zero T
	if *field <= zero {
		*field = preset
	}
}
