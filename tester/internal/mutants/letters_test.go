//go:build long

package mutants

// letterMutants break the rules of letters.
var letterMutants = []scripted{
	{
		"letter-unwritten", "a letter that Post has confirmed is on disk", "internal/letters/boxfile/File.commit",
		`return tx.Commit()`, `return tx.Rollback()`, "letters.TestALetterWaits",
	}, {
		"letter-repeated", "a letter takes effect once", "letters/internal/box/Receipt.Repeats",
		`if number == r.Number {`, `if false {`, "letters.TestLostResponseDoesNotRerunTheHandler",
	}, {
		"letter-overtakes", "letters arrive in the order of Post", "letters/internal/box/Numbers.Next",
		`if lane == Unordered {`, `if true {`, "letters.TestALetterWaits",
	}, {
		"letter-lane-kept", "letters that are posted from an old copy of a box arrive", "letters/internal/box/Numbers.Next",
		`{id: draw(chain)}`, `{}`, "letters.TestABackupIsRestored",
	}, {
		"letter-exit-fails", "a letter fails only if it is refused", "letters/internal/box/Refusal",
		`return nil`, `return &service.Failure{Code: 410}`, "internal/suite/soak.TestChaos",
	}, {
		"letter-join-unheard", "letters are sent when their receiver joins", "letters/internal/box/Outbox.Joined",
		`o.retryNow(now, c)`, ``, "internal/suite/soak.TestChaos",
	}, {
		"letter-key-kept", "a receiver remembers lanes, not letters", "letters/internal/box/Engine.Handled",
		`Lane: last.Lane, Number: number,`, `Lane: last.Lane + string(rune(number)), Number: number,`, "letters.TestEffectAndReceiptAreAtomic",
	}, {
		"letter-unflushed", "a letter survives a loss of power", "internal/letters/boxfile/writeSource",
		`"synchronous(EXTRA)"`, `"synchronous(OFF)"`, "internal/letters/boxfile.TestCommitsAreFlushed",
	}, {
		"letter-forgotten", "settled letters are kept for 30 days", "letters/internal/box/Engine.Looked",
		`(keepTime + Promptly)`, `(Promptly)`, "letters.TestSettledLettersStayThirtyDays",
	}, {
		"letter-jump-ages", "clock jumps do not change when letters expire", "letters/internal/box/upkeep.checkClock",
		`c.Jump = step`, ``, "letters.TestClockJumpsDoNotChangeLetterExpiry",
	}, {
		"letter-doubt-ignored", "a letter stays with a node that may have handled it", "letters/internal/box/Outbox.bound",
		`range slices.Backward(l.Doubts)`, `range slices.Backward(l.Doubts[:0])`, "letters.TestALetterWaitsUntilTheNodeThatMayHaveItExits",
	}, {
		"letter-failure-sticks", "a letter for a service fails over to another node", "letters/internal/box/verdictOf",
		`return HandlerFailed`, `return InDoubt`, "letters.TestLetterFailsOverFromAFailingInstance",
	}, {
		"letter-receipt-dropped", "a duplicate letter gets the receipt without running the handler again", "letters/internal/box/Engine.ReceiptFailed",
		`unsaved[r.Lane] = r`, ``, "letters.TestAReceiptIsRepeatedWithoutItsHandler",
	},
}
