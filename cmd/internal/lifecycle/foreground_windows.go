package lifecycle

// isInForeground reports false, because Windows has no foreground process groups.
func isInForeground() bool { return false }
