package zrelog

// The limits of a record. Append truncates a record that exceeds them, and Parse rejects it.
const (
	// MaxFrame is the maximum size of a LOG or RECORD, in bytes.
	MaxFrame = 64 << 10
	// MaxText is the maximum size of the text and, separately, of all attributes together, in encoded
	// bytes.
	MaxText = 24 << 10
	// MaxName and MaxGroup are the maximum sizes of a name and of a group, in bytes.
	MaxName  = 255
	MaxGroup = 255
	// MaxKey is the maximum size of the name of an attribute, in bytes.
	MaxKey = 255
	// MaxDepth is the maximum depth of nested attributes, including the outermost.
	MaxDepth = 8
	// MaxValues is the maximum number of attributes, including nested ones.
	MaxValues = 256
	// MaxLogText is the maximum size of the text in a LOG, which has a one-byte length field.
	MaxLogText = 255
)
