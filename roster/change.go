package roster

import (
	"fmt"

	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
)

// Init founds a mesh. dir becomes the folder of its owner, who is also the first member. It must
// be new or empty; the error matches fs.ErrExist if it has a roster. Keep a backup of the folder:
// without it, the roster can never change again.
//
// A name or role has up to 64 bytes, without blanks and without / \ * , { } #. Names and roles
// must differ from each other in more than case.
func Init(dir, name string) error { return rosterfile.Folder(dir).Found(name) }

// Add admits a member without an invitation, and writes its whole folder, such as for the image
// of a device. memberDir must be new or empty. After an error, the same call can be repeated.
//
// The folder gets the roster as it is now. Its nodes learn of later members and rules when they meet
// a member that has those, such as a node of the owner.
func Add(ownerDir, memberDir, name string, roles ...string) error {
	owner := rosterfile.Folder(ownerDir)
	member := rosterfile.Folder(memberDir)
	if err := member.CheckVacant(); err != nil {
		return err
	}
	key := member.PreparedKey()
	add := func(c *rosterfile.Content) error { return c.Add(key, name, roles) }
	if _, err := owner.Try(add); err != nil {
		return err
	}
	cert, err := member.Prepare()
	if err != nil {
		return err
	}
	key = cert.PublicKey()
	r, err := owner.Change(add)
	if err != nil {
		return err
	}
	if err := member.Enter(r); err != nil {
		return fmt.Errorf("%q is in the roster, but its folder is not complete: %w; add it again with the same folder", name, err)
	}
	return nil
}

// Remove takes a member out of the roster. Nodes disconnect its key as soon as they have the
// change. No node can claim its name, until the owner gives that to a new member.
func Remove(ownerDir, name string) error {
	return change(ownerDir, func(c *rosterfile.Content) error { return c.Remove(name) })
}

// SetRoles replaces the roles of a member.
func SetRoles(ownerDir, name string, roles ...string) error {
	return change(ownerDir, func(c *rosterfile.Content) error { return c.SetRoles(name, roles) })
}

// SetRules replaces the rules. Without rules, every member may do everything. With rules, what no
// line allows is refused:
//
//	# who    may      what
//	admin    *        *
//	sensor   write    readings/{name}/*
//	gateway  keep     readings, settings
//	gateway  call     reboot
//	*        serve    reboot
//
// Who is a name, a role or *. The verbs are call and serve for services and letters, write for
// map/key, keep for a map, publish for the name of a file, and hold and vote for a lease.
// {name} is the member's own name, and * matches any text.
//
// The error names a line with a wrong verb, or with a name or role that no member has.
func SetRules(ownerDir, rules string) error {
	return change(ownerDir, func(c *rosterfile.Content) error { return c.SetRules(rules) })
}

func change(ownerDir string, edit rosterfile.Edit) error {
	_, err := rosterfile.Folder(ownerDir).Change(edit)
	return err
}

// Leave deletes the key and the roster of a member, and in the owner's folder also the signing key.
// The others keep the member in their roster until the owner calls Remove. Nodes that run stay
// in the mesh until they are closed.
func Leave(dir string) error { return rosterfile.Folder(dir).Leave() }
