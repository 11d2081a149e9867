package record

import (
	"bytes"
	"fmt"
	"testing"

	"schism/checker/model"
)

// BenchmarkLayouts reads one history of 100,000 operations in several layouts. No other may cost more than twice the
// plain one, although reading is only a part of a verdict.
func BenchmarkLayouts(b *testing.B) {
	const operations = 100_000
	kv, _ := model.Find("kv")
	// The arguments of a line are the client, the call, the return, the key and the value.
	for _, layout := range []struct{ name, fields, write, read string }{
		{"plain", "",
			`{"client":%d,"call":%d,"return":%d,"op":"put","key":"k%d","value":"v%d"}`,
			`{"client":%d,"call":%d,"return":%d,"op":"get","key":"k%d","output":"v%d"}`},
		{"mapped", "client=who,call=t0,return=t1,op=verb,op.0=read,op.1=write,key=path,value=data,output=got",
			`{"who":%d,"t0":%d,"t1":%d,"verb":1,"path":"k%d","data":"v%d"}`,
			`{"who":%d,"t0":%d,"t1":%d,"verb":0,"path":"k%d","got":"v%d"}`},
		{"guessed", "",
			`{"worker":%d,"call_ns":%d,"return_ns":%d,"kind":"put","k":"k%d","val":"v%d"}`,
			`{"worker":%d,"call_ns":%d,"return_ns":%d,"kind":"get","k":"k%d","result":"v%d"}`},
		{"nested", "client=who,call=t0,return=t1,op=req.verb,key=req.path,value=req.data,output=resp.data",
			`{"who":%d,"t0":%d,"t1":%d,"req":{"verb":"put","path":"k%d","data":"v%d"}}`,
			`{"who":%d,"t0":%d,"t1":%d,"req":{"verb":"get","path":"k%d"},"resp":{"data":"v%d"}}`},
	} {
		var file bytes.Buffer
		for i := range operations {
			line := []string{layout.write, layout.read}[i%2]
			fmt.Fprintf(&file, line+"\n", i%5, 10*i, 10*i+15, i/2%100, i/2)
		}
		fields, err := ParseFields(layout.fields)
		if err != nil {
			b.Fatal(err)
		}
		b.Run(layout.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				h, err := fields.ReadModel(bytes.NewReader(file.Bytes()), kv)
				if err != nil || len(h.Ops) != operations {
					b.Fatal(err)
				}
			}
		})
	}
}
