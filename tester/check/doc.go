// Package check is part of tester: it verifies the history of a mesh against the guarantees that a
// node gives its application. A Suite processes one record at a time, live or from a file, and
// reports which rule was violated, when, and between which nodes.
//
// The rules:
//
//	life      a node acts and sees events only while it runs
//	visible   ENTER and EXIT alternate, and all other events about a peer come between them
//	reachable a visible peer can be sent to
//	order     messages of a sender arrive in order, and none is repeated
//	gap       no message is missing between ENTER and EXIT
//	lost      EXIT reports no fewer lost messages than there are
//	arrived   in the end, all messages have arrived that no EXIT reported lost
//	groups    in the end, all members of a group see each other there
//	together  in the end, each node sees all running nodes of its mesh, and no others
//	leader    in the end, the members of a group have the same leader, who is a member
//
// Memory use depends on the number of running nodes, visible peers and missing messages. It does
// not grow with the length of the run.
package check
