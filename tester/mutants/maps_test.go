package mutants

// mapMutants break the rules of shared maps.
var mapMutants = []scripted{
	{
		"map-stamp-equal", "the greater stamp wins", "shared/engine/Stamp.Compare",
		`cmp.Compare(s.Time, t.Time)`, `cmp.Compare(s.Time>>20, t.Time>>20)`, "shared/engine.TestMembersAgree",
	}, {
		"map-stamp-unheard", "a write wins over all that its writer had seen", "shared/engine/Map.take",
		`highest = max(highest, e.Stamp.Time)`, ``, "shared/engine.TestMembersAgree",
	}, {
		"map-seen-short", "a writer is told of each blind overruling, and of no other", "shared/engine/seenBy",
		`if all = append(all, seen...); e.Stamp.Writer != writer {`, `if e.Stamp.Writer != writer {`, "shared/engine.TestMembersAgree",
	}, {
		"map-ttl-forgets", "no deleted key returns", "shared/engine/Map.Tick",
		`replace(expiry[0], &ended, false)`, `replace(expiry[0], nil, false)`, "shared/engine.TestMembersAgree",
	}, {
		"map-ahead-kept", "members whose clocks are days off end with the same", "shared/engine/Map.setTime",
		`if highest >= limit {`, `if false {`, "shared/engine.TestMembersAgree",
	}, {
		"map-ttl-untold", "what Watch has told is what Get reads", "shared/engine/Map.replace",
		`if after != before {`, `if after != before && after != nil {`, "shared/engine.TestMembersAgree",
	}, {
		"map-bound-passed", "bound entries are those of the members seen", "shared/engine/Map.Differing",
		`return !e.Bound && (`, `return (`, "shared/engine.TestMembersAgree",
	}, {
		"map-clocks-ignored", "the time of a map is that of most members", "shared/Map.serveSync",
		`Line("clock")`, `Line("other")`, "shared.TestAMemberAdoptsTheTimeOfMost",
	}, {
		"map-unflushed", "an entry is on disk within a second", "shared/file.check",
		`fail(f.Sync())`, ``, "shared.TestTheFileIsFlushed",
	},
}
