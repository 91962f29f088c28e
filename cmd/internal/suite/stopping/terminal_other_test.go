//go:build long && !linux

package stopping

func inTerminal(c *cell, _ *instance) { c.t.Skip("needs a Linux pseudo-terminal") }
