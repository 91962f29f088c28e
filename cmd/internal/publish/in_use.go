package publish

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// checkSources handles the files that have changed or vanished since the command started. It reports
// whether the servers offer all others.
func (p *Job) checkSources(out *transfer.Printer) (isPublished bool, err error) {
	outbox := hooks.Of(p.content).Look()
	p.noteChanging(out)
	if p.Stay {
		return outbox.IsServed, nil
	}
	if err := p.sources.check(); err != nil || !outbox.IsServed {
		return false, err
	}
	if outbox.IsRead {
		err = p.skipVanished(out)
	}
	return len(p.unpublished())+len(p.isChanging) == 0, err
}

// unpublished returns the files that the servers do not offer.
func (p *Job) unpublished() (files []publishedFile) {
	p.table(func(t *verdict.Table) {
		if t.Files() >= p.count() {
			return
		}
		for _, f := range p.files {
			isMissing := func(group string) bool { return !t.IsPublished(verdict.Name{Group: group, Name: f.name}) }
			if slices.ContainsFunc(p.Groups, isMissing) {
				files = append(files, f)
			}
		}
	})
	return files
}

// skipVanished drops and lists the files in directories that can no longer be read.
func (p *Job) skipVanished(out *transfer.Printer) error {
	var skipped omissions
	isSkipped := map[string]bool{}
	unpublished := p.unpublished()
	if len(unpublished) > 0 {
		p.sources.mounts.Update()
	}
	for _, f := range unpublished {
		if p.isChanging[f.name] {
			continue
		}
		err := p.publishFile(p.content, f)
		unmounted := p.sources.mounts.Lost(p.absolute(f.path))
		switch dir := p.sources.missing(f.path); {
		case err == nil: // It is back.
			continue
		case dir != "":
			return removed(dir)
		case unmounted != "":
			return fmt.Errorf("%s was unmounted while it was being published: mount it, and run the command again", console.Escape(unmounted))
		case !f.inDir:
			return err
		}
		for _, group := range p.Groups {
			_ = p.content.RetractFrom(group, f.name) // If that fails, the file is merely sent when it reappears.
		}
		skipped.addError(f.path, err)
		p.left.addError(f.path, err)
		p.size -= f.size
		isSkipped[f.name] = true
	}
	if len(isSkipped) == 0 {
		return nil
	}
	out.Clear()
	skipped.report(p.Stderr, p.Logger)
	if len(isSkipped) == len(p.files) {
		return errors.New("all files were removed while they were being published")
	}
	p.files = slices.DeleteFunc(p.files, func(f publishedFile) bool { return isSkipped[f.name] })
	return nil
}

// noteChanging says which files the command has begun to wait for.
func (p *Job) noteChanging(out *transfer.Printer) {
	wasChanging := p.isChanging
	p.isChanging = map[string]bool{}
	var news []string
	for _, file := range hooks.Of(p.content).Changing() {
		if !wasChanging[file.Name] && !p.isChanging[file.Name] {
			news = append(news, console.Escape(file.Name))
		}
		p.isChanging[file.Name] = true
	}
	if len(news) > 0 {
		out.Clear()
		warnOfChanging(p.Stderr, news...)
	}
}

// warnOfChanging reports that the command waits for files. The names must be escaped.
func warnOfChanging(w io.Writer, names ...string) {
	fmt.Fprintf(w, "zyre: waiting to publish %s, because it keeps changing: stop the program that writes it, or publish a copy\n", transfer.ShortList(names))
}

// warnOfGrowth names the files whose size has changed during the run. A log can be stable for long enough to be
// sent, so the receivers have a complete version of it, but perhaps not the latest one.
func (p *Job) warnOfGrowth() {
	var names []string
	for _, f := range p.files {
		if info, err := os.Lstat(f.path); err == nil && info.Mode().IsRegular() && info.Size() != f.size {
			names = append(names, console.Escape(f.name))
		}
	}
	warnOfGrown(p.Stderr, names...)
}

// warnOfGrown reports that files have changed since they were sent. The names must be escaped.
func warnOfGrown(w io.Writer, names ...string) {
	if len(names) > 0 {
		lookup.Warn(w, transfer.ShortList(names)+" changed during this run, so the receivers may not have the latest version")
	}
}

// withholdConfirmations corrects the confirmations that omit a file which keeps changing.
func (p *Job) withholdConfirmations(all []rollout.Report) {
	changing := hooks.Of(p.content).Changing()
	for i := range all {
		if r := &all[i]; r.Type == rollout.Confirmed && len(changing) > 0 {
			r.Type = rollout.Missing
			r.File = changing[0].Name
			r.Group = changing[0].Group
			r.More = len(changing) - 1
			r.Reason = "it was not sent, because it keeps changing"
		}
	}
}
