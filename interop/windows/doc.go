// Package windows is part of the tests of go-zyre: it runs the program for Windows under Wine, in
// one mesh with the program for Linux.
//
// It holds only tests. Run them with make windows, which builds the programs and prepares Wine.
package windows
