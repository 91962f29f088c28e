package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAReturnedFileIsInstalledAgainOnlyAfterAnotherInstall(t *testing.T) {
	// A name is delivered, or with a minus sign retracted. A dot ends the running command.
	for steps, want := range map[string]string{
		"a . -a b . -b a":   "aba",
		"a . b -a . a":      "aba",
		"a . -a b a":        "aba",
		"a . b . -a -b a b": "ab",
	} {
		e, started := NewQueue(flatInbox{}, true), ""
		var running *Job
		for i, step := range strings.Fields(steps) {
			name, isRetracted := strings.CutPrefix(step, "-")
			switch f := parseGroupFile(name + "@1"); {
			case step == ".":
				e.Succeed(running)
			case isRetracted:
				e.Retracted(f)
			default:
				check.NoError(t, e.Admit(f, Sender{}, &Offer{Stamp: Stamp(fmt.Sprint("A:", i+1))}))
				e.Delivered(f, Sender{IsNumbered: true})
				if running = e.Next(); running != nil {
					check.Must(e.Start(running))
					started += name
				}
			}
		}
		check.Equal(t, steps, started, want)
	}
}

// inboxWith is a flatInbox that has a receipt for one version.
type inboxWith struct {
	flatInbox
	file File
}

func (in inboxWith) Present(File) Delivery { return Delivery{File: in.file} }

func TestALateDeletionLeavesTheJobOfTheNextVersion(t *testing.T) {
	old, next := parseGroupFile("fw@1"), parseGroupFile("fw@2")
	for delivered, hasJob := range map[File]bool{old: false, next: true} {
		e := NewQueue(inboxWith{file: next}, true)
		e.Delivered(delivered, Sender{})
		e.Retracted(File{Name: "fw"})
		check.Equal(t, "there is a job", e.Next() != nil, hasJob)
	}
}
