//go:build long

package mutants

// chatMutants make the chat trust what a peer claims.
var chatMutants = []scripted{
	{
		"chat-whisper-forged", "a whisper comes from the node that it names as its sender", "internal/chat/talk/Chat.parseWhisper",
		`r.From.Node == call.Caller`, `true`, "internal/chat/talk.TestAWhisperCannotNameAnotherSender",
	}, {
		"chat-record-forged", "a live message comes from its author", "internal/chat/talk/Chat.receiveRecord",
		`r.IsWrittenBy(p.ID)`, `true`, "internal/chat/talk.TestALiveRecordMustComeFromItsAuthor",
	}, {
		"chat-receipt-forged", "only the receiver's node settles a whisper", "internal/chat/talk/Chat.receiveReceipt",
		`e.To.Node == p.ID`, `true`, "internal/chat/talk.TestOnlyTheReceiversNodeSettlesAWhisper",
	},
}
