//go:build unix && !linux && !darwin

package execute

// listProcesses knows no processes here, so a command ends with its process group.
func listProcesses() []process { return nil }

func hasVariable(int, string) bool { return false }
