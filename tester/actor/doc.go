// Package actor is part of tester: it runs nodes under test, with applications that greet, answer,
// join and leave as configured. The applications number their messages, and record everything they
// do and see as package history defines it.
//
// Actors run in a Home: a House in this process, or a Process of their own, which can be
// killed and suspended. A program that calls Serve on its standard input and output is
// such a process:
//
//	p, err := actor.StartProcess(exec.Command("zyre", "tester", "house"), sink)
//	place, err := actor.Launch(ctx, p, actor.Spec{Name: "alice", ID: id, Life: 1})
//	…
//	err = p.Kill()
//
// Records have times of Now.
package actor
