//go:build nosqlite || mips || mipsle || mips64 || mips64le

package sqlitefile

import "database/sql"

// Available is false, because the SQLite driver was left out or does not support this CPU.
const Available = false

// Confine does nothing, because no database can be opened.
func Confine(*sql.DB) error { return nil }
