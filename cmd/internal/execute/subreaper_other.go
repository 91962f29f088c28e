//go:build unix && (!linux || portable)

package execute

// guardIsSubreaper is false: here, orphans are found by their process group, their lineage and their
// environment. On Linux, the build tag portable imitates macOS, with every environment hidden.
const guardIsSubreaper = false
