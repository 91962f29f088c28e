package tidy

import (
	"cmp"
	"go/ast"
	"go/token"
	"go/types"
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// variable matches environment variables. Those that are set for a child process end in "=".
var variable = regexp.MustCompile(`^"((?:ZYRE|ZSYS)_[A-Z0-9_]+=?|NO_COLOR)(?:%[a-z])?"$`)

// Surface lists the environment variables that a tree reads or sets, and the JSON that it
// writes, one per line:
//
//	env ZYRE_INTERFACE
//	json zyre.SeedReport: answered error error_at seed
//	json cmd: cert key name
//
// An exported type or alias has its name. Other types, and those of commands, have the name of
// their directory at the root.
func Surface(t *Tree) []string {
	lines := map[string]bool{}
	add := func(name string, fields []string) {
		if len(fields) > 0 {
			lines["json "+name+": "+strings.Join(fields, " ")] = true
		}
	}
	declared := t.structs()
	for _, f := range t.Go {
		for _, topDir := range surfaceOwners(f) {
			isPublic := topDir != "cmd" && !strings.HasPrefix(f.Dir(), "internal/")
			names := map[*ast.StructType]string{}
			ast.Inspect(f.AST, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.BasicLit:
					if m := variable.FindStringSubmatch(n.Value); m != nil {
						lines["env "+m[1]] = true
					}
				case *ast.TypeSpec:
					if s, ok := n.Type.(*ast.StructType); ok && n.Name.IsExported() && isPublic {
						names[s] = f.AST.Name.Name + "." + n.Name.Name
					}
					if s, ok := declared[f.Dir()+"."+n.Name.Name]; ok && n.Assign.IsValid() && n.Name.IsExported() && isPublic {
						add(f.AST.Name.Name+"."+n.Name.Name, declared.json(s.file, s.fields))
					}
				case *ast.StructType:
					add(cmp.Or(names[n], topDir), declared.json(f, n))
				}
				return true
			})
		}
	}
	return slices.Sorted(maps.Keys(lines))
}

// surfaceOwners returns the top-level directories whose surface a file is part of.
func surfaceOwners(f *GoFile) []string {
	topDir, _, _ := strings.Cut(f.Dir(), "/")
	switch {
	case f.Test || f.AST.Name.Name == "clitest":
		return nil
	case strings.HasPrefix(f.Dir(), "internal/chat/"):
		return []string{"cmd"} // it writes the state and the messages of "zyre chat"
	case f.Dir() == "internal/content/fileguard":
		return []string{"cmd", "content"} // it writes the receipts of "zyre track" and of an inbox
	case f.Dir() == "internal/content/filestore":
		return []string{"filemq"} // it writes the state of a dirstore.Store
	case f.Dir() == "internal/roster/rosterfile":
		return []string{"roster"} // it writes the invitations in a roster directory
	case slices.Contains([]string{"interop", "examples", "internal"}, topDir):
		return nil
	}
	return []string{topDir}
}

// Lost returns the lines of a released surface whose names are missing from t, or are no longer in one type. Added
// fields are allowed.
func Lost(t *Tree, released []string) []string {
	var found []string
	now := Surface(t)
	for _, line := range released {
		name, fields, _ := strings.Cut(line, ": ")
		kept := slices.ContainsFunc(now, func(have string) bool {
			haveName, haveFields, _ := strings.Cut(have, ": ")
			return haveName == name && containsAll(strings.Fields(haveFields), strings.Fields(fields))
		})
		if !kept {
			found = append(found, line)
		}
	}
	return found
}

func containsAll(all, some []string) bool {
	return !slices.ContainsFunc(some, func(s string) bool { return !slices.Contains(all, s) })
}

// structs are the struct types of a tree by "directory.Name". Several packages have the same name.
type structs map[string]declaredStruct

type declaredStruct struct {
	file   *GoFile
	fields *ast.StructType
}

func (t *Tree) structs() structs {
	all := structs{}
	aliases := map[string]string{}
	for _, f := range t.Go {
		for _, decl := range f.AST.Decls {
			gen, ok := decl.(*ast.GenDecl)
			if !ok || gen.Tok != token.TYPE {
				continue
			}
			for _, spec := range gen.Specs {
				spec := spec.(*ast.TypeSpec)
				name := f.Dir() + "." + spec.Name.Name
				if s, ok := spec.Type.(*ast.StructType); ok {
					all[name] = declaredStruct{f, s}
				} else if spec.Assign.IsValid() {
					aliases[name] = f.qualify(types.ExprString(spec.Type))
				}
			}
		}
	}
	for name, target := range aliases {
		if s, ok := all[target]; ok {
			all[name] = s
		}
	}
	return all
}

// json returns the names that a struct's tags give its fields, sorted; none if it has no
// such tags. Fields of embedded structs are its own.
func (all structs) json(f *GoFile, s *ast.StructType) []string {
	var names []string
	for _, field := range s.Fields.List {
		tag := ""
		if field.Tag != nil {
			text, _ := strconv.Unquote(field.Tag.Value)
			tag, _, _ = strings.Cut(reflect.StructTag(text).Get("json"), ",")
		}
		switch {
		case tag != "" && tag != "-":
			names = append(names, tag)
		case tag == "" && len(field.Names) == 0:
			name := strings.TrimPrefix(types.ExprString(field.Type), "*")
			if inner, isKnown := all[f.qualify(name)]; isKnown {
				names = append(names, all.json(inner.file, inner.fields)...)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// qualify converts the name of a type, as the file writes it, to "directory.Name".
func (f *GoFile) qualify(name string) string {
	pkg, inner, isImported := strings.Cut(name, ".")
	if !isImported {
		return f.Dir() + "." + name
	}
	for _, spec := range f.AST.Imports {
		dir := strings.TrimPrefix(strings.Trim(spec.Path.Value, `"`), module+"/")
		local := path.Base(dir)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		if local == pkg {
			return dir + "." + inner
		}
	}
	return name
}
