package compat

import (
	"fmt"
	"go/types"
	"maps"
	"slices"
	"strings"
)

// An api lists what programs can use of some packages, with a line for each fact:
//
//	zyre.Node: struct
//	zyre.Node.Name: method() string
//	(Limits).Bytes: field int
//
// A name in parentheses is a type that programs get from other names. It may move to any package, and so may
// the types in a signature and the target of an alias. The lines therefore omit the packages of this module's types.
type api struct {
	hasMember func(name string) bool
	lines     map[string]bool
	reached   []types.Type // the types of this module that the lines mention
}

// declaredAPI returns the lines for all exported names of the packages.
func declaredAPI(packages []*types.Package) []string {
	a := &api{lines: map[string]bool{}, hasMember: func(string) bool { return true }}
	for _, p := range packages {
		a.add(dirOf(p), "package")
	}
	for _, o := range exported(packages) {
		a.addObject(o)
	}
	a.addReached(map[types.Type]bool{})
	return slices.Sorted(maps.Keys(a.lines))
}

// shownAPI returns the lines for the names that the manual shows. A field or method counts if its type is shown,
// or can be reached from a name that is.
func (m *Manual) shownAPI(packages []*types.Package) []string {
	a := &api{lines: map[string]bool{}, hasMember: func(name string) bool { return m.code[name] }}
	for _, p := range packages {
		if m.listed[p.Path()] { // A blank import needs no name.
			a.add(dirOf(p), "package")
		}
	}
	all := exported(packages)
	done := map[types.Type]bool{}
	for _, o := range all {
		if !m.showsObject(o, all) {
			continue
		}
		a.addObject(o)
		if _, isType := o.(*types.TypeName); isType {
			done[o.Type()] = true
		}
	}
	a.addReached(done)
	return slices.Sorted(maps.Keys(a.lines))
}

// showsObject reports whether the manual shows a top-level name. Pages leave out the package that they are about,
// but only if doc.go lists it.
func (m *Manual) showsObject(o types.Object, all []types.Object) bool {
	if m.listed[o.Pkg().Path()] {
		return m.code[o.Name()]
	}
	// In "node.Peer", node is a variable of type zyre.Node rather than the package.
	isVariableType := func(t types.Object) bool {
		if !m.listed[t.Pkg().Path()] || !strings.EqualFold(t.Name(), o.Pkg().Name()) {
			return false
		}
		member, _, _ := types.LookupFieldOrMethod(t.Type(), true, nil, o.Name())
		return member != nil
	}
	return m.code[o.Pkg().Name()+"."+o.Name()] && !slices.ContainsFunc(all, isVariableType)
}

// lostNames returns the names of the promised lines that are not declared.
func lostNames(promised, declared []string) (names []string) {
	for _, line := range promised {
		if _, isKept := slices.BinarySearch(declared, line); !isKept {
			name, _, _ := strings.Cut(line, ": ")
			names = append(names, name)
		}
	}
	return slices.Compact(names)
}

func exported(packages []*types.Package) (objects []types.Object) {
	for _, p := range packages {
		for _, name := range p.Scope().Names() {
			if o := p.Scope().Lookup(name); o.Exported() {
				objects = append(objects, o)
			}
		}
	}
	return objects
}

func (a *api) add(name, fact string) { a.lines[name+": "+fact] = true }

func (a *api) addObject(o types.Object) {
	name := dirOf(o.Pkg()) + "." + o.Name()
	switch o := o.(type) {
	case *types.Const:
		a.add(name, "const "+a.format(o.Type())+" = "+o.Val().ExactString())
	case *types.Var:
		a.add(name, "var "+a.format(o.Type()))
	case *types.Func:
		a.add(name, a.format(o.Type()))
	case *types.TypeName:
		a.addType(name, o.Type())
	}
}

// addReached adds the types that the lines mention, except for those that are done.
func (a *api) addReached(done map[types.Type]bool) {
	for i := 0; i < len(a.reached); i++ { // It grows meanwhile.
		if t := a.reached[i]; !done[t] {
			done[t] = true
			a.addType("("+typeName(t).Name()+")", t)
		}
	}
}

func (a *api) addType(name string, t types.Type) {
	switch underlying := t.Underlying().(type) {
	case *types.Struct:
		a.add(name, "struct")
		a.addFields(name, underlying, map[*types.Struct]bool{})
		if types.Comparable(t) {
			a.add(name, "comparable")
		}
	case *types.Interface: // A new method would break its implementations.
		var methods []string
		for method := range underlying.Methods() {
			methods = append(methods, method.Name()+a.signature(method.Signature()))
		}
		a.add(name, "interface{"+strings.Join(methods, "; ")+"}")
		return
	default:
		a.add(name, "type "+a.format(underlying))
	}
	for kind, receiver := range map[string]types.Type{"method": types.NewPointer(t), "method of values": t} {
		for method := range types.NewMethodSet(receiver).Methods() {
			if o := method.Obj(); o.Exported() && a.hasMember(o.Name()) {
				a.add(name+"."+o.Name(), kind+a.signature(o.(*types.Func).Signature()))
			}
		}
	}
}

// addFields adds the fields of a struct, and those of the structs that it embeds.
func (a *api) addFields(name string, s *types.Struct, seen map[*types.Struct]bool) {
	seen[s] = true
	for field := range s.Fields() {
		if field.Exported() && a.hasMember(field.Name()) {
			a.add(name+"."+field.Name(), "field "+a.format(field.Type()))
		}
		inner := field.Type()
		if pointer, isPointer := inner.(*types.Pointer); isPointer {
			inner = pointer.Elem()
		}
		if embedded, isStruct := inner.Underlying().(*types.Struct); isStruct && field.Embedded() && !seen[embedded] {
			a.addFields(name, embedded, seen)
		}
	}
}

// typeName returns the declaration of a named type or an alias, or nil.
func typeName(t types.Type) *types.TypeName {
	if named, isNamed := t.(interface{ Obj() *types.TypeName }); isNamed {
		return named.Obj()
	}
	return nil
}

func dirOf(p *types.Package) string { return strings.TrimPrefix(p.Path(), module+"/") }

func isOurs(p *types.Package) bool { return p != nil && strings.HasPrefix(p.Path(), module+"/") }

// format describes a type without the names of parameters, and records the types of this module that it mentions.
func (a *api) format(t types.Type) string {
	switch t := t.(type) {
	case *types.Pointer:
		return "*" + a.format(t.Elem())
	case *types.Slice:
		return "[]" + a.format(t.Elem())
	case *types.Map:
		return "map[" + a.format(t.Key()) + "]" + a.format(t.Elem())
	case *types.Signature:
		return "func" + a.signature(t)
	case *types.TypeParam:
		return fmt.Sprintf("T%d(%s)", t.Index(), typeString(t.Constraint()))
	case interface{ Elem() types.Type }: // an array or a channel
		a.format(t.Elem())
	case interface{ TypeArgs() *types.TypeList }: // a named type or an alias
		for argument := range t.TypeArgs().Types() {
			a.format(argument)
		}
	}
	if name := typeName(t); name != nil && isOurs(name.Pkg()) {
		if !name.Exported() {
			return "unexported"
		}
		a.reached = append(a.reached, name.Type())
	}
	return typeString(t)
}

func typeString(t types.Type) string {
	return types.TypeString(t, func(p *types.Package) string {
		if isOurs(p) {
			return ""
		}
		return p.Name()
	})
}

func (a *api) signature(s *types.Signature) string {
	list := func(variables *types.Tuple) (names []string) {
		for v := range variables.Variables() {
			names = append(names, a.format(v.Type()))
		}
		return names
	}
	params := list(s.Params())
	if last := len(params) - 1; s.Variadic() {
		params[last] = "..." + strings.TrimPrefix(params[last], "[]")
	}
	return strings.TrimSpace("(" + strings.Join(params, ", ") + ") " + strings.Join(list(s.Results()), ", "))
}
