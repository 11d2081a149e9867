package fstree

import (
	"encoding/binary"

	"schism/scenarios/programs/internal/guest/wire"
)

// Attributes are the properties of an inode that a record of the kind Inode sets.
type Attributes struct {
	Mode, Owner, Group int64
	// The times of the last read, of the last change of the content, and of the last change of any kind.
	Accessed, Modified, Changed int64
}

// rest lists the attributes that a record has in its Data.
func (a *Attributes) rest() [4]*int64 {
	return [...]*int64{&a.Owner, &a.Group, &a.Accessed, &a.Changed}
}

// Record returns the record that gives an existing inode the attributes a.
func (a Attributes) Record(inode int64) wire.Record {
	r := wire.Record{Op: wire.Inode, A: inode, B: a.Mode, C: a.Modified}
	for _, field := range a.rest() {
		r.Data = binary.AppendVarint(r.Data, *field)
	}
	return r
}

// attributesOf is the inverse of [Attributes.Record]. Without data, root is the owner and all times are equal.
func attributesOf(mode, modified int64, data []byte) Attributes {
	a := Attributes{Mode: mode, Accessed: modified, Modified: modified, Changed: modified}
	for _, field := range a.rest() {
		if value, size := binary.Varint(data); size > 0 {
			*field, data = value, data[size:]
		}
	}
	return a
}
