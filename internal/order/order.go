// Package order sorts slices like package slices, but with one copy of the algorithm for all types.
//
// The compiler copies slices.SortFunc for each element type, which adds about 20 KB to the build for routers
// every time. Use this package where a sort is rare, and package slices where its speed matters.
package order

import "sort"

// Sort is like slices.SortFunc.
func Sort[E any](s []E, compare func(a, b E) int) {
	sort.Slice(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// SortStable is like slices.SortStableFunc.
func SortStable[E any](s []E, compare func(a, b E) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// FalseFirst compares two conditions, so that false sorts before true.
func FalseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case b:
		return -1
	}
	return 1
}
