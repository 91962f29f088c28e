//go:build unix

package execute

// GuardIsSubreaper lets the tests of the commands leave out the orphans that only a subreaper can find.
const GuardIsSubreaper = guardIsSubreaper
