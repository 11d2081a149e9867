// Package oracle compares schism's two services with etcd and ZooKeeper: it plays one list of operations to both sides,
// one operation after the other, and compares the replies and the watch events.
//
//	differs, err := oracle.Etcd(startRealEtcd).Compare(oracle.List{"put a 1", "compact rev 0"})
//
// The package has the lists, schism's side and the comparison. It starts no real server: the module in the folder real
// does, for make oracle. The answers of the real servers in testdata let the tests here do without them.
//
// The tests also play scripts of faults to the models, and compare them with the recordings of make record.
//
// This package serves schism's other packages, and is not stable API.
package oracle
