// Package closing tests that every public type with a Close method can be closed at any moment.
// It contains only tests.
package closing
