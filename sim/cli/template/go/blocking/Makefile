# make test    builds the nodes, runs the scenario and tests/*.yaml, and fuzzes the protocol
# make test BUG=replicated-log.no-fsync    does the same with a planted bug, and fails
# make lint    runs gofmt and go vet

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
FUZZ_RUNS ?= 200
FUZZ_TIME ?=
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
BUG       :=
NODE       = --exec build/node $(BUG:%=--bug %)

# A go.work of an enclosing repository does not list this module.
export GOWORK ?= off
# Add build flags here, such as -tags=invariants. They also apply to the shared object.
export GOFLAGS +=

test: run fuzz

# This command adds Ordeal's scheduler to Go's runtime, without changing the toolchain.
GO = go run ordeal.invalid/blocking/overlay

# It also builds build/node.so, which the fuzzer loads because it is faster than a process.
node:
	$(GO) build -buildvcs=false -o build/node .

run: node
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(RUN_FLAGS) $(NODE)

fuzz: node
	"$(ORDEAL)" fuzz --require-own-code --fail-on-saved $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(NODE)

lint:
	gofmt -d . | awk '{ print } END { exit NR > 0 }'
	$(GO) vet .

clean:
	rm -rf out build

.PHONY: test node run fuzz lint clean
.NOTPARALLEL:
