package boxfile

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
)

// The offsets and formulas in this file are those of https://sqlite.org/fileformat2.html.
const (
	fileHeaderSize = 100
	reservedAt     = 20 // the number of unused bytes at the end of each page
	pageCountAt    = 28
	firstTrunkAt   = 32 // of the list of free pages
	freeCountAt    = 36
	lockByteAt     = 1 << 30 // SQLite never uses the page that contains this byte.

	indexInterior = 2
	tableInterior = 5
	indexLeaf     = 10
	tableLeaf     = 13
)

var errLayout = errors.New("its pages do not add up, so it may be damaged")

type pageKind uint8

const (
	unseenPage pageKind = iota
	freePage
	rootPage
	linkedPage // one other page points to it
	lockPage
)

// A pageUse says what refers to a page.
type pageUse struct {
	parent uint32 // the page that points to a linked page, or the index of a free page's trunk
	offset uint16 // where the pointer is in the parent
	kind   pageKind
}

// A pageMap describes the pages of a database. After an error, its methods do nothing.
type pageMap struct {
	ctx       context.Context
	read      *sql.Stmt
	pageBytes int
	usable    int        // bytes of each page
	uses      []pageUse  // by page number, which starts at 1
	trunks    [][]uint32 // each trunk of the free list, followed by the pages that it lists
	err       error
}

// mapFreePages returns a map that has only the free pages. It is valid until tx ends.
func mapFreePages(ctx context.Context, tx *sql.Tx) *pageMap {
	m := &pageMap{ctx: ctx}
	var count, free int
	m.err = tx.QueryRow(selectPages).Scan(&count, &free)
	if m.err != nil {
		return m
	}
	m.uses = make([]pageUse, count+1)
	m.read, m.err = tx.Prepare("SELECT data FROM sqlite_dbpage WHERE pgno = ?")
	header := m.page(1)
	if m.err != nil {
		return m
	}
	m.pageBytes = len(header)
	m.usable = len(header) - m.number(header, reservedAt, 1)
	for next := m.pointer(header, firstTrunkAt); free > 0 && m.err == nil; {
		data := m.page(next)
		trunk := []uint32{next}
		for i := range min(m.pointer(data, 4), uint32(m.usable/4)) {
			trunk = append(trunk, m.pointer(data, 8+4*int(i)))
		}
		for _, page := range trunk {
			m.claim(page, pageUse{kind: freePage, parent: uint32(len(m.trunks))})
		}
		m.trunks = append(m.trunks, trunk)
		free -= len(trunk)
		next = m.pointer(data, 0)
	}
	m.require(free == 0)
	return m
}

// mapPages returns a complete map. It fails unless every page has exactly one use.
func mapPages(ctx context.Context, tx *sql.Tx) (*pageMap, error) {
	rows, err := tx.Query("SELECT 1 UNION ALL SELECT rootpage FROM sqlite_schema WHERE rootpage > 0")
	roots, err := collect(rows, err, func(page *uint32) []any { return []any{page} })
	if err != nil {
		return nil, err
	}
	m := mapFreePages(ctx, tx)
	for _, root := range roots {
		m.walkTree(root, pageUse{kind: rootPage})
	}
	for page := 1; page < len(m.uses) && m.err == nil; page++ {
		if page == lockByteAt/m.pageBytes+1 {
			m.claim(uint32(page), pageUse{kind: lockPage})
		}
		m.require(m.uses[page].kind != unseenPage)
	}
	return m, m.err
}

// require records errLayout unless a condition holds, and reports whether there has been no error.
//
//go:noinline // saves space
func (m *pageMap) require(holds bool) bool {
	if !holds && m.err == nil {
		m.err = errLayout
	}
	return m.err == nil
}

func (m *pageMap) has(page uint32) bool { return page > 0 && int64(page) < int64(len(m.uses)) }

// claim records the use of a page, which must be its only one.
//
//go:noinline // saves space
func (m *pageMap) claim(page uint32, use pageUse) bool {
	if m.require(m.has(page) && m.uses[page].kind == unseenPage) {
		m.uses[page] = use
	}
	return m.err == nil
}

// page returns a copy of a page.
func (m *pageMap) page(page uint32) (data []byte) {
	m.err = cmp.Or(m.err, m.ctx.Err())
	if m.require(m.has(page)) {
		m.err = m.read.QueryRow(page).Scan(&data)
	}
	return data
}

// number reads a big-endian number of one or two bytes.
//
//go:noinline // saves space
func (m *pageMap) number(data []byte, at, size int) (n int) {
	if m.require(at+size <= len(data)) {
		for _, b := range data[at : at+size] {
			n = n<<8 | int(b)
		}
	}
	return n
}

// pointer reads a page number.
//
//go:noinline // saves space
func (m *pageMap) pointer(data []byte, at int) uint32 {
	if !m.require(at+4 <= len(data)) {
		return 0
	}
	return binary.BigEndian.Uint32(data[at:])
}

// varint reads one of SQLite's variable-length integers, and returns the offset after it.
func (m *pageMap) varint(data []byte, at int) (n uint64, end int) {
	for end = at; end < at+8; end++ {
		b := m.number(data, end, 1)
		n = n<<7 | uint64(b&0x7f)
		if b < 0x80 {
			return n, end + 1
		}
	}
	return n<<8 | uint64(m.number(data, end, 1)), end + 1
}

// walkTree maps a page of a B-tree, and all pages below it.
func (m *pageMap) walkTree(page uint32, use pageUse) {
	if !m.claim(page, use) {
		return
	}
	data := m.page(page)
	header := 0
	if page == 1 {
		header = fileHeaderSize
	}
	walkChild := func(at int) {
		m.walkTree(m.pointer(data, at), pageUse{kind: linkedPage, parent: page, offset: uint16(at)})
	}
	kind := m.number(data, header, 1)
	isInterior := kind == indexInterior || kind == tableInterior
	m.require(isInterior || kind == indexLeaf || kind == tableLeaf)
	cells := header + 8
	if isInterior {
		walkChild(header + 8)
		cells += 4
	}
	for i := range m.number(data, header+3, 2) {
		cell := m.number(data, cells+2*i, 2)
		if isInterior {
			walkChild(cell)
			cell += 4
		}
		if kind != tableInterior {
			m.walkOverflow(page, data, cell, kind == tableLeaf)
		}
	}
}

// walkOverflow maps the pages that hold the rest of a cell, whose payload size is at an offset.
func (m *pageMap) walkOverflow(page uint32, data []byte, at int, isRow bool) {
	size, at := m.varint(data, at)
	most := (m.usable-12)*64/255 - 23
	if isRow {
		_, at = m.varint(data, at)
		most = m.usable - 35
	}
	if m.err != nil || size <= uint64(most) {
		return
	}
	least := (m.usable-12)*32/255 - 23
	perPage := uint64(m.usable - 4)
	local := least + int((size-uint64(least))%perPage)
	if local > most {
		local = least
	}
	at += local
	for rest := size - uint64(local); rest > 0; rest -= min(rest, perPage) {
		next := m.pointer(data, at)
		if !m.claim(next, pageUse{kind: linkedPage, parent: page, offset: uint16(at)}) {
			return
		}
		page = next
		data = m.page(next)
		at = 0
	}
}
