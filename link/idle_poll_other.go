//go:build !linux || portable

package link

// canPollIdle is false: a goroutine waits for each connection.
const canPollIdle = false

type pollSlot struct{}

func (c *Conn) pollIdle() bool { return false }
func (c *Conn) stopPolling()   {}
