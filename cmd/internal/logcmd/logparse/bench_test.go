package logparse

import (
	"testing"
	"time"
)

func BenchmarkParser(b *testing.B) {
	for name, line := range map[string]string{
		"plain":   "connection from the printer closed before the job was complete",
		"syslog":  "Mar  1 12:00:00 gateway sshd[4711]: Accepted publickey for ann from 10.0.0.7 port 50022",
		"compose": `web-1  | {"level":"info","ts":1772366400.25,"msg":"request served","path":"/orders","status":200}`,
		"logfmt":  `time=2026-03-01T12:00:00Z level=INFO msg="request served" path=/orders status=200 ms=1.5`,
		"json":    `{"time":"2026-03-01T12:00:00Z","level":"INFO","msg":"request served","path":"/orders","status":200,"ms":1.5}`,
		"docker":  `{"log":"2026/03/01 12:00:00 [warn] 7#7: upstream is slow\n","stream":"stderr","time":"2026-03-01T12:00:00.123456789Z"}`,
	} {
		b.Run(name, func(b *testing.B) {
			p := Parser{Emit: func(Record) {}}
			for b.Loop() {
				p.Add(line, time.Time{})
			}
		})
	}
}
