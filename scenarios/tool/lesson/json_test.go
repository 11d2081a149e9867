package lesson

import (
	"encoding/json"
	"fmt"
	"reflect"
	"testing"

	"schism/scenarios/tool/smalljson"
)

// The engine of the page uses smalljson, which supports fewer types than encoding/json.
func TestPageGetsTheSameJSONAsFromEncodingJSON(t *testing.T) {
	type request struct {
		Experiment
		Challenge string `json:"challenge"`
	}
	var requests []request
	for _, c := range Challenges {
		requests = append(requests, request{c.Start, c.Name}, request{c.Solution, c.Name})
	}
	for seed := range uint64(10) {
		requests = append(requests, request{Experiment: randomPlay(seed)})
	}

	for i, r := range requests {
		t.Run(fmt.Sprint(i, r.Challenge), func(t *testing.T) {
			text, _ := json.Marshal(r) // a failure leaves no text, which Unmarshal refuses
			var read request
			if err := smalljson.Unmarshal(text, &read); err != nil || !reflect.DeepEqual(read, r) {
				t.Fatalf("read %+v, %v; want %+v", read, err, r)
			}

			answer, err := Play(text)
			if err != nil {
				t.Fatal(err)
			}
			if !reflect.DeepEqual(parsedJSON(t, smalljson.Marshal, answer), parsedJSON(t, json.Marshal, answer)) {
				t.Error("smalljson and encoding/json write different answers")
			}
		})
	}
}

// parsedJSON returns the value that the page gets if marshal writes v.
func parsedJSON(t *testing.T, marshal func(any) ([]byte, error), v any) (parsed any) {
	t.Helper()
	text, err := marshal(v)
	if err == nil {
		err = json.Unmarshal(text, &parsed)
	}
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}
