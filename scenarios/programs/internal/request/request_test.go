package request

import (
	"net/url"
	"testing"

	"schism/checker/model"
)

func TestFill(t *testing.T) {
	const template = "{key} {key:number} {client:number} {value:base64} {txn} {Other}"
	r := model.Request{Key: "y", Client: "c12", Value: "1.2", Txn: []model.Access{{Key: "x"},
		{Write: true, Key: "y", Value: "3"}}}
	if got, want := Fill(template, r, nil), `y 2 12 MS4y [["r","x",null],["append","y","3"]] {Other}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if got := Fill("{value:base64}", model.Request{Value: "1"}, url.QueryEscape); got != "MQ%3D%3D" {
		t.Errorf("got %s", got)
	}
}

func TestFindReturnsAPathThatFollowAccepts(t *testing.T) {
	r := model.Request{Do: "read", Key: "x"}
	for _, tt := range []struct {
		body, want string
		shape      Shape
	}{
		{`"1.2"`, ".", Single},
		{`{"x": "1.2"}`, "{key}", Single},
		{`[{"Value": "MS4y"}]`, "0.Value:base64", Single},
		{`{"items": ["1.2"]}`, "items", List},
		{`{"items": [{"at": 1, "v": 1.2}]}`, "items.*.v", List},
	} {
		doc, _ := ParseJSON([]byte(tt.body))
		path, _ := Find(doc, r, tt.shape == List, func(text string) bool { return text == "1.2" })
		out, err := FromBody(tt.shape, r, []byte(tt.body), path)
		if path != tt.want || err != nil || append(out.Values, out.Value)[0] != "1.2" {
			t.Errorf("%s: the path %q gives %v, %v; want the path %q", tt.body, path, out, err, tt.want)
		}
	}
}
