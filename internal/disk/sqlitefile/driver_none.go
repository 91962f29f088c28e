//go:build nosqlite || mips || mipsle || mips64 || mips64le

package sqlitefile

// Available is false, because the SQLite driver was left out or does not support this CPU.
const Available = false
