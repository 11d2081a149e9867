package stores

import (
	"bytes"
	"testing"

	"schism/checker"
)

// FuzzRead: whatever the file, Read returns a history that can be judged, or an error.
func FuzzRead(f *testing.F) {
	f.Add([]byte(`{"client":"c1","call":561,"return":588,"input":"put y 2.3","output":"ok (r3 n5)",`+
		`"reply":{"Index":8,"Revision":3,"Server":5,"Term":1},"outcome":"ok","seconds":[0.1,0.2]}`), false)
	f.Add([]byte(`{"client":"c3","call":687,"return":1234,"input":"create /z 3.1",`+
		`"reply":{"Path":"/z","Stat":{"Czxid":4294967302},"Zxid":4294967302},"outcome":"ok"}`), true)
	f.Add([]byte(`{"at":788,"kind":"lead","note":"n5 leads epoch 1"}`), true)
	f.Fuzz(func(t *testing.T, file []byte, zk bool) {
		store := all[0]
		if zk {
			store = all[1]
		}
		h, err := store.Read(bytes.NewReader(file))
		if err != nil {
			return
		}
		if err := checker.WellFormed(h.Ops); err != nil {
			t.Fatal(err)
		}
		store.Judge(h.Ops, 1000)
		checker.StalenessOf(checker.VersionedOps(h.Ops))
	})
}
