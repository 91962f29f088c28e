package engine

import (
	"slices"
	"strings"
)

// maxOwners is the number of publishers that a job remembers.
const maxOwners = 16

// owners lists the publishers that a job has run for, as PROCESS/RUN, separated by spaces. RUN is
// empty until the process has sent a query, because a delivery does not say which run it belongs to.
// Publishers that do not number their publications are recognized by this list.
type owners string

func processOf(s Sender) string { return s.source().Process + "/" }

func (o owners) hasProcess(s Sender) bool { return strings.Contains(string(o), processOf(s)) }

// hasRun reports whether q comes from a listed run, or is the first query of a listed process.
func (o owners) hasRun(q *Query) bool {
	return o.hasQueried(q) || slices.Contains(strings.Fields(string(o)), processOf(q.sender))
}

// hasQueried reports whether q comes from a listed run.
func (o owners) hasQueried(q *Query) bool { return slices.Contains(strings.Fields(string(o)), q.owner) }

// withRun returns the list with the run of q.
func (o owners) withRun(q *Query) owners {
	words := strings.Fields(string(o))
	if slices.Contains(words, q.owner) {
		return o
	}
	words = slices.DeleteFunc(words, func(word string) bool { return word == processOf(q.sender) })
	return ownersOf(append(words, q.owner))
}

// withProcess returns the list with a process that has delivered the file.
func (o owners) withProcess(s Sender) owners {
	if o.hasProcess(s) {
		return o
	}
	return ownersOf(append(strings.Fields(string(o)), processOf(s)))
}

func ownersOf(words []string) owners {
	return owners(strings.Join(words[max(0, len(words)-maxOwners):], " "))
}

// isRepublished reports whether file i of q is a publication that j has not run for. Only that may
// start a failed command again.
func (e *Queue) isRepublished(j *Job, q *Query, i int) bool {
	if q.sender.IsNumbered {
		return e.isNewest(&q.asked[i]) && q.asked[i].Offer.Stamp != j.publication
	}
	return q.conflicts[i] == nil && !j.owners.hasRun(q)
}

// claim records that the result of j also answers file i of q.
func (e *Queue) claim(j *Job, q *Query, i int) {
	before := j.entry()
	j.owners = j.owners.withRun(q)
	if e.isNewest(&q.asked[i]) {
		j.publication = q.asked[i].Offer.Stamp
	}
	if entry := j.entry(); entry != before {
		e.effects.Store = append(e.effects.Store, entry)
	}
}

func ownerOf(run string, from Sender) string { return processOf(from) + Tag(run) }
