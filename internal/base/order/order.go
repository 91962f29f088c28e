// Package order sorts slices and inserts into them like package slices, but with less code for each type.
//
// The compiler copies slices.SortFunc for each element type, which adds about 20 KB to the build for routers
// every time. Use this package where a sort is rare, and package slices where its speed matters.
package order

import "sort"

// Sort is like slices.SortFunc.
//
//go:noinline // saves space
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

// Insert is like slices.Insert for one element. Its copies are much smaller.
func Insert[E any](s []E, i int, e E) []E {
	s = append(s, e)
	copy(s[i+1:], s[i:])
	s[i] = e
	return s
}
