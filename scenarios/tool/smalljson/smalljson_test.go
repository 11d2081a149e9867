package smalljson_test

import (
	"bytes"
	"encoding/json"
	"math"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"schism/scenarios/tool/smalljson"
)

type inner struct {
	Seed uint64 `json:"seed,string"`
	Name string `json:"name,omitempty"`
}

type outer struct {
	inner
	Count   int8       `json:"count,omitempty"`
	IsOn    bool       `json:"on,omitempty"`
	Work    [][]string `json:"work,omitempty"`
	Next    *outer     `json:"next,omitempty"`
	Part    inner      `json:"part,omitempty"`
	Bare    []uint16
	Skipped int `json:"-"`
	hidden  int
}

func TestMarshalAgreesWithEncodingJSON(t *testing.T) {
	for _, test := range []struct {
		name  string
		value any
	}{
		{"nil", nil},
		{"zero struct", outer{}},
		{"empty slices", outer{Work: [][]string{}, Bare: []uint16{}}},
		{"full struct", &outer{inner{math.MaxUint64, "a"}, -3, true, [][]string{{"b,"}, nil, {}}, &outer{},
			inner{1, ","}, []uint16{7, 8}, 1, 2}},
		{"struct without members", struct{}{}},
		{"strings", []string{"", "“é” \"\\\n\x00<", "a\xffb"}},
		{"numbers", []any{math.MinInt32, 0.1, float32(0.1), [2]uint8{1, 2}, false, nil}},
		{"MarshalText", netip.IPv6Loopback()},
	} {
		t.Run(test.name, func(t *testing.T) {
			var want bytes.Buffer
			encoder := json.NewEncoder(&want)
			encoder.SetEscapeHTML(false)
			if err := encoder.Encode(test.value); err != nil {
				t.Fatal(err)
			}
			if got, err := smalljson.Marshal(test.value); err != nil || string(got)+"\n" != want.String() {
				t.Errorf("got %s, %v; want %s", got, err, &want)
			}
		})
	}
}

func TestMarshalRefusesUnsupportedValues(t *testing.T) {
	for _, test := range []struct {
		name  string
		value any
	}{
		{"bytes", []byte{1}},
		{"NaN", math.NaN()},
		{"map", map[string]int{}},
		{"MarshalJSON", json.RawMessage("1")},
		{"embedded pointer", struct{ *inner }{}},
		{"omitzero", struct {
			A int `json:",omitzero"`
		}{}},
		{"shadowed field", struct {
			inner
			A int `json:"name"`
		}{}},
	} {
		t.Run(test.name, func(t *testing.T) {
			got, err := smalljson.Marshal([]any{test.value, inner{}})
			if err == nil || !strings.Contains(err.Error(), "does not support") {
				t.Errorf("got %s, %v", got, err)
			}
		})
	}
}

func TestUnmarshalAgreesWithEncodingJSON(t *testing.T) {
	for _, text := range []string{
		`{"seed":"18446744073709551615","name":"é\ud800","count":-3,"on":true,"work":[["a"],[],null],"Bare":[1,2]}`,
		`{"next":{"next":null,"part":{"NAME":"a"}},"other":[{"count":"x"}],"Skipped":1,"hidden":1,"-":1}`,
		`null`, `{} `, ``, `{} {}`, `[]`, `{"work":[`, `{"work":[["a"}`, `{"on"`, `{"next":`,
		`{"seed":1}`, `{"seed":"x"}`, `{"seed":"-1"}`, `{"count":"1"}`, `{"count":128}`, `{"count":1.5}`,
		`{"Bare":[65536]}`, `{"on":1}`, `{"name":1}`, `{"name":true}`, `{"work":{}}`, `{"work":["a"]}`,
	} {
		t.Run(text, func(t *testing.T) {
			var got, want outer
			err := smalljson.Unmarshal([]byte(text), &got)
			wantErr := json.Unmarshal([]byte(text), &want)
			if (err == nil) != (wantErr == nil) || err == nil && !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v, %v; want %+v, %v", got, err, want, wantErr)
			}
		})
	}
}

func TestUnmarshalRefusesARepeatedName(t *testing.T) {
	if err := smalljson.Unmarshal([]byte(`{"count":1,"count":2}`), new(outer)); err == nil {
		t.Error("no error")
	}
}
