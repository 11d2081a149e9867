package steps

// BlockedAfter lets a test see the hint for a blocked test at once.
var BlockedAfter = &blockedAfter
