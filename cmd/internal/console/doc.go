// Package console formats what the zyre program prints and reads: escaped text, tables, colors, JSON
// lines, events and usage errors. The commands and the applications behind them share it, so it must
// not depend on the flag parser.
//
// Package linereader reads lines of text that other programs and editors have written.
package console
