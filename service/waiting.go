package service

import (
	"context"
	"errors"
	"log/slog"
	"time"
)

// logWaitAfter is how long a call waits for an instance before the wait is logged.
const logWaitAfter = 5 * time.Second

// noteWaiting starts the timer that reports a call that no instance accepts. The caller must hold mu.
func (m *Mesh) noteWaiting(c *call) {
	if c.report != nil || c.Waits() == nil {
		return
	}
	waiting := c.Call
	name := c.name
	var report *time.Timer
	report = time.AfterFunc(logWaitAfter, func() {
		m.mu.Lock()
		why := waiting.Waits()
		_, _, ended := waiting.Result()
		level := slog.LevelWarn
		if errors.Is(why, ErrBusy) {
			level = slog.LevelInfo // Calls queue for busy instances in any pool of workers.
		}
		allowed := false
		if why != nil {
			_, allowed = m.logLimit.Allow(level.String()+name, time.Now())
		} else if !ended {
			report.Reset(logWaitAfter) // The instance that has it may still refuse it.
		}
		m.mu.Unlock()
		if allowed {
			m.log.Load().Log(context.Background(), level, "a call is waiting for an instance", "service", name, "reason", why)
		}
	})
	c.report = report
}
