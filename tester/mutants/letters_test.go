package mutants

// letterMutants break the rules of letters.
var letterMutants = []scripted{
	{
		"letter-unwritten", "a letter that Post has confirmed is on disk", "letters/store.commit",
		`return <-c.done`, `return nil`, "letters.TestALetterWaits",
	}, {
		"letter-repeated", "a letter has its effect once", "letters/engine/Lane.Repeats",
		`if number == l.Number {`, `if false {`, "letters.TestALostAnswerRepeatsNoEffect",
	}, {
		"letter-overtakes", "letters arrive in the order of Post", "letters/engine/Outbox.Has",
		`chains[chain] != nil`, `chains[chain] == nil`, "internal/soak.TestChaos",
	}, {
		"letter-lane-kept", "letters that are posted from an old copy of a box arrive", "letters/store.insert",
		`virtual.Random(host, chain)`, `[16]byte{}`, "letters.TestABackupIsRestored",
	}, {
		"letter-exit-fails", "a letter fails only if it is refused", "letters/engine/Refusal",
		`return nil`, `return &service.Failure{Code: 410}`, "internal/soak.TestChaos",
	}, {
		"letter-join-unheard", "letters are sent when their receiver joins", "letters/engine/Outbox.Joined",
		`enqueue(c, now)`, ``, "internal/soak.TestChaos",
	}, {
		"letter-key-kept", "a receiver remembers lanes, not letters", "letters/Box.deliver",
		`insertReceipt, lane, number,`, `insertReceipt, lane+fmt.Sprint(number), number,`, "letters.TestEffectAndReceiptAreOne",
	}, {
		"letter-unflushed", "a letter survives a loss of power", "letters/openStore",
		`"synchronous(FULL)"`, `"synchronous(OFF)"`, "letters.TestCommitsAreFlushed",
	}, {
		"letter-forgotten", "settled letters are kept for 30 days", "letters/Box.tidy",
		`-keepTime`, `-time.Minute`, "letters.TestSettledLettersStayThirtyDays",
	},
}
