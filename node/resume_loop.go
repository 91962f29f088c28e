package node

import "github.com/zyremesh/go-zyre/internal/mono"

// A path that drops large packets can deliver every HELLO, and none of the messages that are
// repeated behind it. Both nodes then seem alive to each other, and would resume forever.

// maxFutileResumes is how many resumes in a row may deliver nothing, provided that they also span
// two thirds of Config.Expired. The remaining third is roughly the time that passes before the
// first resume.
const maxFutileResumes = 3

// futileResumes counts the confirmed resumes after which the peer has read no further message.
type futileResumes struct {
	since     mono.Time // of the first
	count     int32
	exhausted bool // the session has to end
}

// countResume records that the mailbox b replaces before.
func (b *mailbox) countResume(now mono.Time, before *mailbox, cfg *Config) {
	f := &b.ledger.futile
	switch {
	case b.unacked() == 0:
		*f = futileResumes{}
	case before.awaitsResumeAck: // not even HELLO has arrived, so the peer falls silent
	case f.count == 0:
		*f = futileResumes{count: 1, since: now}
	default:
		f.count++
		f.exhausted = f.count > maxFutileResumes && now.Sub(f.since) >= cfg.Expired*2/3
	}
}
