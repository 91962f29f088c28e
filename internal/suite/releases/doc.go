// Package releases runs the released programs in one mesh with the current one.
//
// It contains only tests. Run them with make releases, which builds the programs from the git
// history.
package releases
