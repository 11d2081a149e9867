SCENARIO  ?= raft/kv/split-2-3
SEED      ?= 1
SEEDS     ?= 1-2000
BENCHTIME ?= 1s
FUZZTIME  ?= 20s
TIME      ?= 2m
PLATFORMS ?= linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64 windows/arm64
PROFILE    = auto

# All packages but the commands, for the benchmarks.
CORE = $$(go list -tags expensive ./... | grep -v /cmd/)

# The folders with fuzz targets, in all modules.
FUZZED = $$(grep -rl --include '*_test.go' --exclude-dir testdata '^func Fuzz' ./* | sed 's|/[^/]*$$||' | sort -u)

.PHONY: help build pgo dist run test test-all differential race lint bench bench-nats fuzz hunt etcd hosted workers platforms margins shrink shrink-machines shrink-programs explain survival survival-machines survival-programs weights mistakes pairs zoo ci container-test browser-test screenshots oracle record

help: ## list the targets
	@sed -n 's/^\([a-z-]*\): ## /\1	/p' Makefile | while IFS='	' read -r name what; do \
		printf 'make %-13s %s\n' "$$name" "$$what"; done

build: ## build bin/schism, which has the teaching page in it
	go run ./cmd/schism page --engine cmd/schism/command/engine.gob
	go build -pgo $(PROFILE) -tags page -o bin/schism ./cmd/schism

pgo: ## the same with profile-guided optimization, for long hunts (three minutes)
	@mkdir -p bin
	go test ./scenarios -o bin/scenarios.test -run '^$$' -bench '^BenchmarkStandard$$/./nodigest' -benchtime 15s \
		-cpuprofile bin/hunt.prof
	$(MAKE) build PROFILE=bin/hunt.prof

dist: ## write archives of the command, the teaching page and checksums to bin/dist (PLATFORMS=linux/amd64)
	go run ./cmd/schism page --engine cmd/schism/command/engine.gob
	go run ./cmd/internal/dist $(PLATFORMS)

run: ## make one run and print its story (SCENARIO=raft/kv/split-2-3 SEED=1)
	go run ./cmd/schism run $(SCENARIO) --seed $(SEED)

test: ## run the quick tests
	go test ./...

test-all: ## run the quick tests, the expensive ones, and those of the nested modules
	.ci/run test expensive

differential: ## compare the judges of histories with each other and with every order (DIFFERENTIAL=100000)
	DIFFERENTIAL=$(or $(DIFFERENTIAL),100000) go test -count=1 -timeout 3h $(or $(PACKAGES),./checker/...)

race: ## run the short tests with the race detector
	go test -race -short -timeout 1h $(or $(PACKAGES),./...)

lint: ## check format, the laws of the project, go vet and staticcheck, in all modules
	.ci/run lint

bench: ## run every benchmark (BENCHTIME=1s)
	go test -tags expensive -run '^$$' -bench . -benchmem -benchtime $(BENCHTIME) $(CORE)

bench-nats: ## measure the overhead and the capacity of a hunt on NATS (four minutes on two idle cores)
	GOWORK=off go test -C cmd/farm -run '^$$' -bench . -benchtime 1x

# Inputs of cases have thousands of bytes: to minimize each for a minute, as go test does, leaves no time to fuzz.
fuzz: ## run every fuzz target for a time (FUZZTIME=20s) or a number of inputs (FUZZTIME=300000x)
	@set -e; export GOWORK=off; \
	for package in $(or $(PACKAGES),$(FUZZED)); do \
		listed=$$(go test -C $$package -tags expensive -list '^Fuzz'); \
		for target in $$(echo "$$listed" | grep '^Fuzz' || true); do \
			echo "$$package $$target"; \
			go test -C $$package -tags expensive -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) \
				-fuzzminimizetime 10x; \
		done; \
	done

hunt: ## search every scenario for violations (SEEDS=1-2000)
	go run ./cmd/schism hunt all --seeds $(SEEDS)

etcd: ## split five real members of etcd 2|3, and print the story (Linux; SEED=1)
	cd scenarios/hosted/etcd && GOWORK=off go run ./cmd/etcdsim run etcd/split-2-3 --seed $(SEED)

# With SCENARIO or SEEDS, only the first part runs.
workers: ## test the applications on Redis and on client-go, which takes minutes to build (Linux)
	GOWORK=off go test -C scenarios/hosted/workers -tags expensive,nightly -timeout 1h

hosted: ## hunt in two releases of go.etcd.io/raft/v3, then measure docs/evidence/track-record.md (Linux; RECORD="-cpu 2m 13766")
	cd scenarios/hosted/etcdraft && GOWORK=off go run ./cmd/etcdraft --with go.etcd.io/raft/v3@v3.6.0 \
		hunt $(if $(filter file,$(origin SCENARIO)),all,$(SCENARIO)) \
		--seeds $(if $(filter file,$(origin SEEDS)),1-200,$(SEEDS))
ifeq ($(origin SCENARIO) $(origin SEEDS) $(shell uname),file file Linux)
	cd scenarios/hosted/trackrecord && GOWORK=off go run . $(RECORD)
endif

platforms: ## test whole programs for arm64 under qemu-aarch64
	@set -e; dir=$$(mktemp -d); trap 'rm -rf "$$dir"' EXIT; cd scenarios/programs; \
		go test -tags expensive -c -o "$$dir/test"; \
		GOARCH=arm64 SCHISM_EMULATOR=qemu-aarch64 "$$dir/test" -schism.runs 2 \
			-test.run 'Probes|Programs|Violations/(panic|nil|exit|unlock|inotify)|Real|RunsRepeat/(kv|raft)'

oracle: ## compare both services with a real etcd and a real ZooKeeper, which needs Java (ORACLE="-lists 2000")
	cd scenarios/internal/oracle/real && GOWORK=off go run . $(ORACLE)

record: ## play faults to real clusters (Linux, as root; RUN="arguments of schism run" ETCD=etcd, or SCRIPTS="z-grow e-*")
	set -f; GOWORK=off go run -C scenarios/internal/oracle/real -tags recorder . record -run "$$RUN" \
		-etcd "$(if $(findstring /,$(ETCD)),$(abspath $(ETCD)),$(ETCD))" $(SCRIPTS)

margins: ## print how near healthy runs come to the bounds of availability (SEEDS=1-2000)
	go run ./cmd/schism hunt all --seeds $(SEEDS) --margins

shrink: ## shrink failures of the mutants and of whole programs, and print what each step gains (WITHOUT="sooner")
	$(MAKE) shrink-machines shrink-programs

shrink-machines:
	go test -C scenarios/internal/builtin/zoo -tags expensive -run TestFailuresOfMutantsShrink -timeout 1h \
		-schism.shrink -schism.without "$(WITHOUT)"

shrink-programs:
ifeq ($(shell uname),Linux)
	GOWORK=off go test -C scenarios/hosted/benchmark -tags expensive -run TestFailuresOfProgramsShrink \
		-timeout 1h -schism.shrink -schism.without "$(WITHOUT)"
endif

explain: ## print the reports of planted bugs that change without some guesses (WITHOUT="hops")
	go test -C scenarios/internal/builtin/zoo -run TestReportsOfMutantsWithoutGuesses -timeout 1h \
		-schism.explain -schism.without "$(WITHOUT)"
ifeq ($(shell uname),Linux)
	GOWORK=off go test -C scenarios/hosted/benchmark -tags expensive -run TestReportsOfProgramsWithoutGuesses \
		-timeout 1h -schism.explain -schism.without "$(WITHOUT)"
endif

survival: ## measure how many cases survive harmless changes of machines, and edits of whole programs (SEED=1)
	$(MAKE) survival-machines survival-programs

survival-machines:
	go test -tags expensive ./scenarios/internal/outside -run SurviveHarmlessChanges -schism.survival -v -timeout 1h

survival-programs:
ifeq ($(shell uname),Linux)
	GOWORK=off go test -C scenarios/hosted/benchmark -tags expensive -run SurviveEdits -v -timeout 1h \
		-schism.survival -schism.edits $(SEED)
endif

weights: ## measure the weights of the scenarios, and how soon hunts find the hardest planted bugs (10 minutes)
	GOMEMLIMIT=3GiB go test -tags expensive ./scenarios/internal/builtin/zoo -run TestWeights -schism.weights 200ms -v -timeout 2h
	GOMEMLIMIT=3GiB go test -tags expensive ./scenarios/internal/builtin/zoo -run TestHardest -schism.hardest 5s -schism.first 2000001 -v -timeout 2h

mistakes: ## measure how soon hunts find mistakes in whole programs (Linux; MISTAKES="-commits main,. raft")
	set -f; GOWORK=off go run -C scenarios/hosted/benchmark . $(MISTAKES)

pairs: ## measure how well ci and replay tell two mistakes in one program apart (Linux; SEED=1; half an hour)
	GOWORK=off go test -C scenarios/hosted/benchmark -tags expensive -run PairsOfMistakes -v -timeout 2h -schism.pairs $(SEED)

zoo: ## measure how soon hunts find each planted bug, for the README of the zoo, and how many small bugs survive (half an hour)
	GOMEMLIMIT=3GiB go test -tags expensive ./scenarios/internal/builtin/zoo -run TestZoo -schism.zoo -v -timeout 2h
	UPDATE_DOCS=1 go test -tags expensive ./scenarios/internal/builtin/zoo -run TestPageListsAllBugs
	go run ./cmd/schism mutate --every 40
	go run ./cmd/schism hunt all --seeds 1-300

ci: ## replay the saved cases, then run new seeds for this commit (TIME=2m)
	go run ./cmd/schism ci all --commit $$(git rev-parse HEAD) --time $(TIME)

container-test: ## build a local image, and run the tests of the container with Podman (Debian, as root)
	go mod download
	export CONTAINERS_CONF="$${CONTAINERS_CONF:-$$PWD/.ci/containers.conf}" SCHISM_CONTAINER=podman \
		SCHISM_IMAGE="localhost/schism-test:$$(go env GOVERSION | cut -d ' ' -f 1)" && \
		.ci/image "$$SCHISM_IMAGE" && \
		go test -vet=off -count=1 -tags expensive -timeout 1h -v -run TestTutorialsInAContainer ./docs/...

browser-test: ## test the teaching page in Chromium or Chrome (CHROMIUM=/usr/bin/chromium)
	@scenarios/tool/page/browser/run.sh test

screenshots: ## make the pictures of the docs from the teaching page
	@scenarios/tool/page/browser/run.sh pictures
