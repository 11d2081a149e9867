package programio

// Unmatched ends the text of a check that is off because its pattern has matched no line of a run's logs.
const Unmatched = ", which has matched no line"

// RequiredPatterns lists the fields whose patterns must match in some run of a hunt. Each cluster that serves has a
// leader and applies entries, whereas a short hunt may see no snapshot or change of the members.
var RequiredPatterns = []string{"Log.Leads", "Log.Applied"}
