package talk

import (
	"bytes"
	"context"
	"errors"
	"os"

	"github.com/zyremesh/go-zyre/internal/chat/attachments"
	"github.com/zyremesh/go-zyre/service"
)

const (
	// MaxPreview limits the size of a preview, in bytes.
	MaxPreview = 64 << 10
	// maxFetchForPreview limits the size of an original that is downloaded only to make its preview.
	maxFetchForPreview = 32 << 20
)

// jpegMagic starts every JPEG file.
var jpegMagic = []byte{0xff, 0xd8, 0xff}

// Preview returns a JPEG thumbnail of the attachment of the message with the given ID. It gets the
// thumbnail from the sender's chat if it can, and otherwise downloads the original. Results are
// cached in the store.
func (s *Seat) Preview(ctx context.Context, id string) ([]byte, error) {
	c := s.chat
	m, err := s.attachment(id)
	if err != nil {
		return nil, err
	}
	defer c.files.Use(m.File.SHA256)()
	own := attachments.PreviewName(m.File, c.node.ID())
	if !c.files.Exists(m.File.SHA256) && !c.files.Exists(own) {
		// The digest cannot verify a preview. It is therefore accepted only from the sender, and cached under
		// the sender's ID, so that nobody can replace the preview of another's file.
		preview, err := c.files.CachedPreview(ctx, attachments.PreviewName(m.File, m.From.Node), func() ([]byte, error) {
			return c.requestPreview(ctx, m)
		})
		if err == nil || errors.Is(err, ErrNoPreview) {
			return preview, err
		}
		if m.File.Size > maxFetchForPreview {
			return nil, ErrNoPreview
		}
	}
	return c.files.CachedPreview(ctx, own, func() ([]byte, error) {
		if _, err := c.ensureStored(ctx, newDownload(m)); err != nil {
			return nil, err
		}
		return c.files.MakePreview(ctx, m.File)
	})
}

// requestPreview asks the sender of an attachment for its preview.
func (c *Chat) requestPreview(ctx context.Context, m Message) ([]byte, error) {
	if !c.SupportsOffers(m.From.Node) {
		return nil, ErrUnavailable
	}
	var preview []byte
	for piece, err := range c.requestFile(ctx, m.From.Node, fileRequest{SHA256: m.File.SHA256, Preview: true}) {
		if err != nil {
			return nil, err
		}
		if len(preview)+len(piece) > MaxPreview {
			return nil, ErrNoPreview
		}
		preview = append(preview, piece...)
	}
	if !bytes.HasPrefix(preview, jpegMagic) {
		return nil, ErrNoPreview
	}
	return preview, nil
}

// servePreview responds with the preview of a stored attachment, or with nothing if it has none.
func (c *Chat) servePreview(ctx context.Context, sum string) ([]byte, error) {
	defer c.files.Use(sum)()
	info, err := os.Stat(c.files.Path(sum))
	if err != nil {
		return nil, errNoFile
	}
	file := File{SHA256: sum, Size: info.Size()}
	preview, err := c.files.CachedPreview(ctx, attachments.PreviewName(file, c.node.ID()), func() ([]byte, error) {
		return c.files.MakePreview(ctx, file)
	})
	if err != nil && !errors.Is(err, ErrNoPreview) {
		return nil, service.Fail(502, "this chat cannot read the file")
	}
	return preview, nil
}
