package programs

import (
	"embed"
	"io/fs"
	"path"
	"strings"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// EtcdDependency returns the real etcd with the given number of members, without TLS or authentication. It serves at
// etcd:2379, and several members also at etcd-1:2379, etcd-2:2379 and so on. The first build downloads the release in
// Program.Package, and takes minutes.
func EtcdDependency(members int) Dependency {
	d := Dependency{
		Host: "etcd", Instances: members, Ready: "ready to serve client requests", Within: 3 * time.Second,
		Program: Program{
			Package: "go.etcd.io/etcd/server/v3@v3.7.4",
			Args: strings.Fields(`--name {name} --data-dir data --initial-cluster {servers:{name}=http://{ip}:2380}
				--listen-peer-urls http://{ip}:2380 --initial-advertise-peer-urls http://{ip}:2380
				--listen-client-urls http://{ip}:2379 --advertise-client-urls http://{ip}:2379
				--enable-grpc-gateway=false`),
			Log: Log{Show: `"level":"(panic|fatal)"`},
		},
	}
	if members > 1 { // a member first waits up to 1 s for each peer, and an election may need several rounds
		d.Within = time.Duration(members+12) * time.Second
	}
	return d
}

// redisSource is the program around miniredis. It is built in a module of its own, so that schism does not depend on
// miniredis.
//
//go:embed testdata/redis/*.go testdata/redis/go.*.txt
var redisSource embed.FS

// redisModule returns the files of that module.
func redisModule() map[string]string {
	files := map[string]string{}
	names, _ := fs.Glob(redisSource, "testdata/redis/*") // embedded files cannot fail
	for _, name := range names {
		if !strings.HasSuffix(name, "_test.go") {
			content, _ := redisSource.ReadFile(name)
			files[strings.TrimSuffix(path.Base(name), ".txt")] = string(content)
		}
	}
	return files
}

// RedisDependency returns miniredis, a Redis in Go, at redis:6379. Keys expire in virtual time. It has scripts and
// transactions, but no replication, Sentinel, sharding, eviction, keyspace notifications, functions, CONFIG or
// client-side caching; rueidis needs its option DisableCache. For Redlock, set Instances.
//
// Its replies to the usual commands of locks and job queues are corrected to those of Redis 7.0, and so are the effects
// of each writing command on WATCH, on expiries and in a transaction. If a server uses a missing feature, the trial run
// and the hunt name it. These known differences get no such notice: MAXLEN ~ trims a stream exactly, INFO has only a
// few fields, SELECT has no upper limit, and a SUBSCRIBE in a transaction takes effect just after it. In Lua, pairs
// takes the fields of a table in another order, table.sort keeps equal elements in theirs, a zero or a NaN may lose its
// sign, a library's table can be changed, and errors of the language have other words.
//
// It logs each command as it arrives, also from a script, with the first 80 bytes of each argument: "RPUSH sent 7".
// [Lease] can match these lines. A command that fails, or belongs to an aborted transaction, is logged too.
//
// Scripts have cjson, and the usual functions of string, table and math. They lack metatables, coroutines, RESP3, and
// the libraries bit, struct and cmsgpack. The replies are tested against those of a real Redis to written and to drawn
// requests, which are recorded in testdata/redis.
func RedisDependency() Dependency {
	return Dependency{Host: "redis", standsInFor: "Redis", module: redisModule(),
		Program: Program{Package: ".", Log: Log{Show: `^(failover|the key|DEL|unsupported) `}}}
}

// RedisFailoverDependency is [RedisDependency] with crashes, each of which is a failover to a replica that lags by up
// to a second. So an acknowledged write can be lost, and a lock with it. Strings, lists, hashes, sets and sorted sets
// are replicated; a key of another type ends the run. The log still has the lost commands, so an item that is done
// again needs Lease.MayRepeat. WAIT lets the replica catch up.
//
// A failover in which two primaries are active at once is not simulated.
func RedisFailoverDependency() Dependency {
	d := RedisDependency()
	d.Program.Args = []string{"-lag=1s"}
	d.Faults = nemesis.TakesProcesses
	d.unfit = nemesis.TakesUnsynced
	return d
}

// KubernetesDependency returns a small API server at kubernetes:443, and gives the servers the variables and files of
// a pod in the namespace "default", so that rest.InClusterConfig works. It gets, creates, updates and deletes Leases,
// which is enough for the package leaderelection of client-go. It has no other resources, no list, watch, patch or dry
// run, no coordinated election and no authorization. Of the metadata it keeps only names, UID, version, labels and
// annotations. Its state is in memory, so Faults must not allow crashes.
//
// An operator of controller-runtime cannot run, since it needs discovery, list and watch before it reconciles. The
// trial run lists the requests that were refused.
func KubernetesDependency() Dependency {
	const account = "/var/run/secrets/kubernetes.io/serviceaccount/"
	return Dependency{
		Host: "kubernetes",
		Program: Program{Package: "schism/scenarios/programs/internal/kubernetes",
			Args: []string{"{tls-cert}", "{tls-key}"}, Log: Log{Show: `^(lease|unsupported|invalid) `}},
		ServerEnv: []string{"KUBERNETES_SERVICE_HOST=kubernetes", "KUBERNETES_SERVICE_PORT=443"},
		ServerFiles: map[string]string{account + "token": "simulated", account + "namespace": "default",
			account + "ca.crt": credentials(holder{id: sim.Server(1)})["tls-ca"]},
		unfit: nemesis.TakesProcesses, standsInFor: "Kubernetes",
	}
}
