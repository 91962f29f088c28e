package mutants

// chatMutants make the chat trust what a peer claims.
var chatMutants = []scripted{
	{
		"chat-whisper-forged", "a whisper comes from the node that it names as its sender", "internal/app/chat/talk/Chat.parseWhisper",
		`r.From.Node == call.Caller`, `true`, "internal/app/chat/talk.TestAWhisperCannotNameAnotherSender",
	}, {
		"chat-record-forged", "a live message comes from its author", "internal/app/chat/talk/Chat.receiveRecord",
		`r.isWrittenBy(p.id)`, `true`, "internal/app/chat/talk.TestALiveRecordMustComeFromItsAuthor",
	}, {
		"chat-receipt-forged", "only the receiver's node settles a whisper", "internal/app/chat/talk/Chat.receiveReceipt",
		`e.To.Node == p.id`, `true`, "internal/app/chat/talk.TestOnlyTheReceiversNodeSettlesAWhisper",
	},
}
