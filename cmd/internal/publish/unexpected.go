package publish

import (
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
)

// warnOfUnexpected warns once if receivers that --expect does not list will install the files too.
func (p *Job) warnOfUnexpected(out *transfer.Printer) {
	if p.hasOthers || len(p.Expect) == 0 || p.Batch > 0 {
		return
	}
	if names := p.tracker.Unexpected(); len(names) > 0 {
		p.hasOthers = true
		out.Clear()
		lookup.Warn(p.Stderr, "other receivers will install "+console.Escape(p.title())+" too, including "+console.Escape(transfer.ShortList(names))+
			": --expect only selects whom to wait for; add --batch N to update no others")
	}
}
