package classify

import (
	"fmt"
	"reflect"

	"schism/nemesis"
	"schism/sim/printable"
)

// faultsPackage is the import path of the types that [nemesis.ParseFault] returns.
var faultsPackage = reflect.TypeFor[nemesis.Crash]().PkgPath()

// CheckTypes returns an error for the first fault whose type is not one of package nemesis. A case holds only the text
// of a fault. So a type that embeds nemesis.Crash, and also wipes the disk, would be replayed as a plain crash.
//
// It prints and parses nothing unless it fails, and is cheap enough for every run.
func CheckTypes(schedule nemesis.Schedule) error {
	for _, e := range schedule {
		if f := foreignPart(e.Do); f != nil {
			return fmt.Errorf("the fault %s has the type %T, which a case cannot hold; scenarios take only the "+
				"faults of package nemesis, so combine those, or add a Provocation to System.Protocol",
				printable.Excerpt(f.String()), f)
		}
	}
	return nil
}

// foreignPart returns f, or the fault within f, whose type is not one of package nemesis; or else nil.
func foreignPart(f nemesis.Fault) nemesis.Fault {
	if v := reflect.Indirect(reflect.ValueOf(f)); v.IsValid() && v.Type().PkgPath() != faultsPackage {
		return f
	}

	switch f := f.(type) {
	case nemesis.Before:
		return foreignPart(f.Do)
	case *nemesis.Before:
		return foreignPart(f.Do)
	case timed:
		inner, _ := f.Parts()
		return foreignPart(inner)
	}
	return nil
}

// CheckTexts returns an error for the first fault that does not read back from its text, such as a split without a
// group. The parser of a case corrects the spelling of the given names, but a run does not.
func CheckTexts(schedule nemesis.Schedule, names *nemesis.Names) error {
	for _, e := range schedule {
		text := e.Do.String()
		read, err := nemesis.ParseFault(text)
		if named, _ := names.ParseSchedule(e.String()); len(named) == 1 {
			read = named[0].Do
		}
		if err == nil && read.String() != text {
			err = fmt.Errorf("it becomes %s", printable.Excerpt(read.String()))
		}
		if err != nil {
			return fmt.Errorf("the fault %s does not read back from its text, so a case cannot hold it: %w",
				printable.Excerpt(text), err)
		}
	}
	return nil
}
