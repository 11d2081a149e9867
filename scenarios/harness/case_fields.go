package harness

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/cases/fields"
)

// This file compares the fields of the operations of a case with those of today's test; see package fields.

func (ServiceOf[I, O]) operationType() reflect.Type { return reflect.TypeFor[I]() }

func (Clients[O, In, Out]) operationType() reflect.Type { return reflect.TypeFor[O]() }

// operationFields returns the fields of the operations in the run r of a case.
func (r *Report) operationFields() []string {
	if listed := r.Scenario.System.Protocol.Deployment.Fields; listed != nil {
		return listed
	}
	if service, ok := r.service.(interface{ operationType() reflect.Type }); ok {
		return fields.Of(service.operationType())
	}
	return nil
}

// GainedFields returns a doubt if the operations of c have gained fields since it was saved, and its stored ones do not
// name them. own is the report of the run of c. GainedFields is exported for schism's own packages only.
func GainedFields(c *Case, own *Report) []doubt.Doubt {
	now := own.operationFields()
	gained := slices.DeleteFunc(fields.Gained(c.fields, now), func(path string) bool {
		isNamedIn := func(run *Case) bool { return fields.IsNamed(path, now, fmt.Sprint(run.Workload, run.Schedule)) }
		return isNamedIn(c) && (c.Guard == nil || c.Guard.Original == nil || isNamedIn(c.Guard.Original))
	})
	if len(gained) == 0 {
		return nil
	}
	return []doubt.Doubt{{Kind: doubt.GainedFields, Subject: strings.Join(gained, " "), Count: len(gained),
		Detail: fields.Name(gained[0])}}
}
