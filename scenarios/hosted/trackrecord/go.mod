module schism/scenarios/hosted/trackrecord

go 1.27.0

require (
	hosted/etcd v0.0.0
	hosted/hashicorpraft v0.0.0
	schism v0.0.0
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/rogpeppe/go-internal v1.16.0 // indirect
	github.com/tidwall/btree v1.8.2 // indirect
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/net v0.65.0 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
	golang.org/x/tools v0.54.0 // indirect
)

replace (
	hosted/etcd => ../etcd
	hosted/hashicorpraft => ../hashicorpraft
	schism => ../../..
)
