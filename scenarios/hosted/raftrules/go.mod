module schism/scenarios/hosted/raftrules

go 1.27.0

require (
	go.etcd.io/raft/v3 v3.7.0
	hosted/etcdraft v0.0.0
	schism v0.0.0
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/rogpeppe/go-internal v1.16.0 // indirect
	github.com/tidwall/btree v1.8.2 // indirect
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	golang.org/x/tools v0.54.0 // indirect
	google.golang.org/protobuf v1.36.12 // indirect
	pgregory.net/rapid v1.3.0 // indirect
)

replace schism => ../../..

replace hosted/etcdraft => ../etcdraft
