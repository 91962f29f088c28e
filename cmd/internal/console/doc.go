// Package console formats what the zyre program prints and reads: escaped text, tables, colors, JSON
// lines, events, usage errors, and lines that other programs have written. The commands and the
// applications behind them share it, so it must not depend on the flag parser.
package console
