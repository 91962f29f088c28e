//go:build !portable

package execute

// guardIsSubreaper is true because on Linux the guard adopts the orphans of its command.
const guardIsSubreaper = true
