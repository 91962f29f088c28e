// Package process starts child processes of the running executable, and reports this process's
// resource usage and limits.
package process
