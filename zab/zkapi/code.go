package zkapi

import "strconv"

// Code says how an operation ended, with ZooKeeper's numbers (KeeperException.Code). Everything but OK is an error.
type Code int32

// The codes. A server answers with those from SystemError to APIError only if something is wrong with the request
// or the server itself; ConnectionLoss and OperationTimeout it never sends at all: they are how a client calls an
// operation whose end it does not know.
const (
	OK                      Code = 0
	SystemError             Code = -1
	RuntimeInconsistency    Code = -2
	DataInconsistency       Code = -3
	ConnectionLoss          Code = -4
	MarshallingError        Code = -5
	Unimplemented           Code = -6
	OperationTimeout        Code = -7
	BadArguments            Code = -8
	UnknownSession          Code = -12
	NewConfigNoQuorum       Code = -13
	ReconfigInProgress      Code = -14
	APIError                Code = -100
	NoNode                  Code = -101
	NoAuth                  Code = -102
	BadVersion              Code = -103
	NoChildrenForEphemerals Code = -108
	NodeExists              Code = -110
	NotEmpty                Code = -111
	SessionExpired          Code = -112
	InvalidCallback         Code = -113
	InvalidACL              Code = -114
	AuthFailed              Code = -115
	SessionMoved            Code = -118
	NotReadOnly             Code = -119
	EphemeralOnLocalSession Code = -120
	NoWatcher               Code = -121
	RequestTimeout          Code = -122
	ReconfigDisabled        Code = -123
	QuotaExceeded           Code = -125
	ThrottledOp             Code = -127
)

// minCode is the least number of a code.
const minCode = -127

// codeNames has the name of each code at its negated number.
var codeNames = [...]string{
	-OK:                      "ok",
	-SystemError:             "SystemError",
	-RuntimeInconsistency:    "RuntimeInconsistency",
	-DataInconsistency:       "DataInconsistency",
	-ConnectionLoss:          "ConnectionLoss",
	-MarshallingError:        "MarshallingError",
	-Unimplemented:           "Unimplemented",
	-OperationTimeout:        "OperationTimeout",
	-BadArguments:            "BadArguments",
	-UnknownSession:          "UnknownSession",
	-NewConfigNoQuorum:       "NewConfigNoQuorum",
	-ReconfigInProgress:      "ReconfigInProgress",
	-APIError:                "APIError",
	-NoNode:                  "NoNode",
	-NoAuth:                  "NoAuth",
	-BadVersion:              "BadVersion",
	-NoChildrenForEphemerals: "NoChildrenForEphemerals",
	-NodeExists:              "NodeExists",
	-NotEmpty:                "NotEmpty",
	-SessionExpired:          "SessionExpired",
	-InvalidCallback:         "InvalidCallback",
	-InvalidACL:              "InvalidACL",
	-AuthFailed:              "AuthFailed",
	-SessionMoved:            "SessionMoved",
	-NotReadOnly:             "NotReadOnly",
	-EphemeralOnLocalSession: "EphemeralOnLocalSession",
	-NoWatcher:               "NoWatcher",
	-RequestTimeout:          "RequestTimeout",
	-ReconfigDisabled:        "ReconfigDisabled",
	-QuotaExceeded:           "QuotaExceeded",
	-ThrottledOp:             "ThrottledOp",
}

// String returns ZooKeeper's name of the error, "NoNode", or "ok".
func (c Code) String() string {
	if c > OK || c < minCode || codeNames[-c] == "" {
		return "Code(" + strconv.Itoa(int(c)) + ")"
	}
	return codeNames[-c]
}
