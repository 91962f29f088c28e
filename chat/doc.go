// Package chat provides a serverless chat for programs with their own user interface, and for bots: rooms with
// replicated history, private messages that wait for offline people, attachments and deletion. It uses the
// protocol of the command zyre chat, so your users can talk to its users and their guests.
//
//	c, err := chat.Start(ctx, zyre.Config{Name: "ann"}, chat.Options{Dir: "chat-data"})
//	if err != nil {
//		return err
//	}
//	room, err := c.Join("CHAT") // the default room of zyre chat
//	if err == nil {
//		_, err = room.Say(ctx, "hello")
//	}
//	return errors.Join(err, c.Shutdown(ctx)) // waits a few seconds for somebody to receive it
//
// [Conversation.History] returns the stored messages, and [Chat.Events] reports what changes. All methods are
// safe for concurrent use, and may be called from a loop over Events.
//
// # Trust
//
// Names and texts are chosen by peers, so escape them for your terminal or web page. Base permissions only on
// [Person.Member], which requires a roster or a keyring with names. Without zyre.Config.Security, anybody on
// the network can read all messages, including private ones.
//
// # Limits
//
// A text has at most 16,000 bytes, and a file at most 4 GiB. A chat joins up to 64 rooms, and a private
// conversation has up to 20 other people. Chats exchange the last 30 days of a room, with up to 10,000 messages
// per author. Warnings, such as a reached quota or a full disk, go to zyre.Config.Logger.
//
// For a guide, see https://github.com/zyremesh/go-zyre/blob/main/docs/guide/build-a-chat.md.
package chat
