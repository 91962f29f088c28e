package hosttest

import (
	"path/filepath"
	"testing"
)

// SetHome makes dir the user's home directory until the test ends. On every system, the configuration
// and cache directories are then inside it. Like t.Setenv, it cannot be used in parallel tests.
func SetHome(t testing.TB, dir string) {
	t.Helper()
	for name, value := range homeVariables(dir) {
		t.Setenv(name, value)
	}
}

// NewHome calls SetHome with an empty directory, and returns that.
func NewHome(t testing.TB) string {
	t.Helper()
	dir := t.TempDir()
	SetHome(t, dir)
	return dir
}

// HomeEnv returns the entries to append to the environment of a child process whose home directory is dir.
func HomeEnv(dir string) (env []string) {
	for name, value := range homeVariables(dir) {
		env = append(env, name+"="+value)
	}
	return env
}

// homeVariables returns the variables from which package os derives the user's directories. Windows reads
// the last three, and macOS only HOME.
func homeVariables(dir string) map[string]string {
	config := filepath.Join(dir, ".config")
	cache := filepath.Join(dir, ".cache")
	return map[string]string{
		"HOME":            dir,
		"XDG_CONFIG_HOME": config,
		"XDG_CACHE_HOME":  cache,
		"USERPROFILE":     dir,
		"AppData":         config,
		"LocalAppData":    cache,
	}
}
