// Package windows is part of the tests of go-zyre: it runs the Windows build of zyre under Wine, in
// the same mesh as the Linux build.
//
// It contains only tests. Run them with make windows, which builds the programs and prepares Wine.
package windows
