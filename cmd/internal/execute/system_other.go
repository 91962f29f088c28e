//go:build unix && !linux && !darwin

package execute

// listProcesses is not implemented here, so only a command's process group can be stopped.
func listProcesses() []process { return nil }

func hasVariable(int, string) bool { return false }
