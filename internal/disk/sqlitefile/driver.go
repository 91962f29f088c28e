//go:build !(nosqlite || mips || mipsle || mips64 || mips64le)

package sqlitefile

import _ "modernc.org/sqlite" // registers the driver "sqlite"

// Available reports whether this build includes SQLite. Code behind a test of this constant is not
// linked into the other builds.
const Available = true
