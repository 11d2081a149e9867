// Package raftrules tests the rules of programs.Raft where runs are cheap. It feeds them the messages of the built-in
// Raft and of go.etcd.io/raft, which must raise no alarm, and plants a bug for each rule. It has only tests.
//
//	go test -v -run Healthy -schism.runs 10000
//
// It is a module of its own because it imports both etcd's library and schism's internal packages.
package raftrules
