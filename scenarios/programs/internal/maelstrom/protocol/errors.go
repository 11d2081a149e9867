package protocol

import "strconv"

// Code is the code in a message of the type "error".
type Code int

// The codes that Maelstrom defines.
const (
	Timeout                Code = 0
	NodeNotFound           Code = 1
	NotSupported           Code = 10
	TemporarilyUnavailable Code = 11
	MalformedRequest       Code = 12
	Crash                  Code = 13
	Abort                  Code = 14
	KeyDoesNotExist        Code = 20
	KeyAlreadyExists       Code = 21
	PreconditionFailed     Code = 22
	TxnConflict            Code = 30
)

// IsDefinite reports whether the code promises that the request has had no effect, and never will. The codes that a
// node invents promise nothing.
func (c Code) IsDefinite() bool {
	switch c {
	case NodeNotFound, NotSupported, TemporarilyUnavailable, MalformedRequest, Abort, KeyDoesNotExist,
		KeyAlreadyExists, PreconditionFailed, TxnConflict:
		return true
	}
	return false
}

// Error returns the body of an error message.
func Error(code Code, text string) Body { return Body{"type": "error", "code": code, "text": text} }

// Code returns the code of an error message, or false for another message. An error without a readable code counts as
// a timeout, since Maelstrom's Go library leaves out the code 0.
func (m *Message) Code() (code Code, isError bool) {
	n, _ := strconv.Atoi(string(m.Fields["code"]))
	return Code(n), m.Type == "error"
}
