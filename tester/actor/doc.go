// Package actor is part of tester: it runs nodes under test, each with an application that greets
// peers, answers messages, and joins and leaves groups as configured. The applications number their
// messages, and record all their actions and events in the format of package history.
//
// Actors run in a Home, which is either a House in this process, or a separate Process that can be
// killed and suspended. Any program that calls Serve on its standard input and output can be used
// as a Process:
//
//	p, err := actor.StartProcess(exec.Command("zyre", "tester", "house"), sink)
//	place, err := actor.Launch(ctx, p, actor.Spec{Name: "alice", ID: id, Life: 1})
//	…
//	err = p.Kill()
//
// Records are timestamped with [Now].
package actor
