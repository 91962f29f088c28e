package roster

import (
	"fmt"

	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
)

// Init creates a new roster, whose owner and first member has the given name. It stores the roster
// and the owner's keys in dir. The directory must be new or empty; if it already contains a roster,
// the error matches fs.ErrExist. Back up the directory: without it, the roster can never be changed
// again.
//
// A name or role is at most 64 bytes long, must not start with a hyphen, and must not contain white
// space or any of / \ * , { } #. Names and roles must be distinct even when case is ignored.
func Init(dir, name string) error { return rosterfile.Dir(dir).Init(name) }

// Add adds a member without an invitation, for example to provision one device. It writes the
// member's new key and a copy of the roster to memberDir. memberDir must be new or empty. After an
// error, it is safe to repeat the same call.
//
// The member's nodes present this roster to older members that do not know them yet, so the owner need
// not be online. They learn of later changes when they connect to a member that has them.
func Add(ownerDir, memberDir, name string, roles ...string) error {
	member := rosterfile.Dir(memberDir)
	if err := member.CheckVacant(); err != nil {
		return err
	}
	r, err := rosterfile.Dir(ownerDir).Provision(member, name, roles)
	if err != nil {
		return err
	}
	if err := member.Enter(r); err != nil {
		return fmt.Errorf("%q was added to the roster, but its directory is incomplete: %w; add it again with the same directory", name, err)
	}
	return nil
}

// Remove removes a member from the roster. Each node disconnects the member as soon as it receives the
// change. No node can claim the member's name until the owner assigns it to a new member, or has
// removed 1000 more members.
func Remove(ownerDir, name string) error {
	return change(ownerDir, func(c *rosterfile.Content) error { return c.Remove(name) })
}

// SetRoles replaces the roles of a member.
func SetRoles(ownerDir, name string, roles ...string) error {
	return change(ownerDir, func(c *rosterfile.Content) error { return c.SetRoles(name, roles) })
}

// SetRules replaces the access rules. Without rules, every member may do everything. With rules,
// anything that is not allowed is denied:
//
//	# who    may      what
//	admin    *        *
//	sensor   write    readings/{name}/*
//	gateway  keep     readings, settings
//	gateway  call     reboot
//	*        serve    reboot
//
// The first column is a member name, a role or *. The second is a verb, and the third lists what the
// verb applies to.
//
// The verbs "call" and "serve" apply to services, letters and stream ports (port:80). The verb
// "write" applies to map keys (map/key) and topics (topic:name). The verb "keep" allows a member to
// store all entries of a map and pass them on to others. The verb "publish" applies to file names.
// The verbs "hold" and "vote" apply to leases.
//
// {name} stands for the member's own name, and * matches any text.
//
// SetRules fails if a line contains an unknown verb, or a name or role that no member has and the
// current rules do not mention. The error includes the line number. It accepts a rule that is valid but
// probably a mistake, such as "call port:80,443", in which 443 is a service: call [Read] and
// [List.Warnings] afterwards. Nodes also log these warnings, at the level Info.
func SetRules(ownerDir, rules string) error {
	return change(ownerDir, func(c *rosterfile.Content) error { return c.SetRules(rules) })
}

func change(ownerDir string, edit rosterfile.Edit) error {
	_, err := rosterfile.Dir(ownerDir).Change(edit)
	return err
}

// Leave deletes a member's key and roster from dir. In the owner's directory, it also deletes the
// signing key. The member stays in the other members' rosters until the owner calls [Remove]. Running
// nodes stay in the mesh until they are closed.
func Leave(dir string) error { return rosterfile.Dir(dir).Leave() }
