// Package process starts child processes of the running executable, and reports the resources that
// this process uses and may use.
package process
