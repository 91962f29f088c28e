//go:build long

package mutants

// mapMutants break the rules of shared maps.
var mapMutants = []scripted{
	{
		"map-stamp-equal", "the greater stamp wins", "internal/shared/engine/Stamp.Compare",
		`cmp.Compare(s.Time, t.Time)`, `cmp.Compare(s.Time>>20, t.Time>>20)`, "internal/shared/engine.TestMembersAgree",
	}, {
		"map-stamp-unheard", "a write wins over all that its writer had seen", "internal/shared/engine/Map.nextStamp",
		`next = max(next, e.Stamp.Time+1)`, `_ = e`, "shared.TestWrongMajorityClockRevertsNoWrite",
	}, {
		"map-seen-short", "a writer is notified of concurrent overwrites, and only of those", "internal/shared/engine/seenBy",
		`all = append(all, seen...)`, ``, "internal/shared/engine.TestMembersAgree",
	}, {
		"map-ttl-forgets", "no deleted key returns", "internal/shared/engine/Map.Tick",
		`replace(e, &ended, notOverruled)`, `replace(e, nil, notOverruled)`, "internal/shared/engine.TestMembersAgree",
	}, {
		"map-ahead-refused", "members converge even if their clocks differ by days", "internal/shared/engine/Map.Receive",
		`_, isMember := clocks[from]`, `isMember := false`, "internal/shared/engine.TestMembersAgree",
	}, {
		"map-ttl-untold", "Watch and Get agree", "internal/shared/engine/Map.replace",
		`if after != before {`, `if after != before && after != nil {`, "internal/shared/engine.TestMembersAgree",
	}, {
		"map-bound-untold", "a newcomer gets the bound entries of all members", "internal/shared/engine/Map.ListDiffering",
		`own := owners[id].sorted()`, `var own []*Entry`, "shared.TestOpenHasAllBoundEntries",
	}, {
		"map-clocks-ignored", "a map follows the clocks of the majority", "internal/shared/engine/Map.setTime",
		`if len(votes) == 0 {`, `if true {`, "shared.TestAMemberAdoptsTheMajorityTime",
	}, {
		"map-unflushed", "an entry is on disk within a second", "shared/file.flush",
		`err = f.Sync()`, ``, "shared.TestTheFileIsFlushed",
	}, {
		"map-newcomers-believed", "new members do not count each other as synchronized", "shared/internal/member/Machine.stateFor",
		`if trusted {`, `if true {`, "shared.TestNewMembersDoNotTrustEachOthersEmptyMaps",
	}, {
		"map-cut-answer", "a map does not open after a partial response", "shared/internal/member/Machine.syncEnded",
		`c.hasBegun() && c.state != stateNew`, `false`, "shared.TestOpenFailsIfTheMemberDiesDuringSync",
	}, {
		"map-cut-untold", "a newcomer completes no member that was cut off", "shared/internal/member/Machine.stateFor",
		`if isPartial() {`, `if false {`, "shared.TestNewMemberDoesNotCompleteAnInterruptedSync",
	}, {
		"map-ttl-by-clocks", "other members' clocks never expire an entry early", "internal/shared/engine/Map.mergeHeld",
		`if left < 0 {`, `if true {`, "shared.TestOtherClocksChangeNoTTL",
	}, {
		"map-hidden-returns", "a deleted key stays deleted when a bound entry ends", "internal/shared/engine/Map.delete",
		`return !e.deleted`, `return !e.deleted && e.Bound`, "shared.TestADeletedKeyStaysDeleted",
	}, {
		"map-unsaved-confirmed", "a write that was not saved reports an error", "shared/internal/member/Machine.endWaits",
		`w.Err = err`, ``, "shared.TestAFullDiskIsReported",
	},
}
