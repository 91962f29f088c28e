//go:build portable

package tunnel

// IsPortable reports whether the build tag "portable" is set. With it, connections use nothing that
// Windows lacks, even on a simulated network, so that those code paths can be tested on Linux.
const IsPortable = true
