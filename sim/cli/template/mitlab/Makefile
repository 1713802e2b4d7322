# make test    builds the solution, runs the scenario and tests/*.yaml, and fuzzes the solution
# make fuzz-raft, make fuzz-kv    fuzz only Raft, or only the key-value service

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
FUZZ_RUNS ?= 200
FUZZ_TIME ?=
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
FUZZ       = "$(ORDEAL)" fuzz --require-own-code $(KNOWN) --set run.strict=true \
	--runs $(FUZZ_RUNS) $(SEARCH_TIME:%=--for %)

# In `make fuzz`, Raft and the service each get half of FUZZ_TIME.
SEARCH_TIME = $(FUZZ_TIME)
ONLY_RAFT   = $(shell test -d build/solution && test ! -e build/solution/has-kv && echo yes)
HALF_TIME   = $(shell echo '$(FUZZ_TIME)' | LC_ALL=C awk '{ sub(/^[0-9.]+/, $$0 / 2); print }')

# The copy is a module of its own, even if the solution is in a GOPATH or a workspace.
export GO111MODULE = on
export GOWORK = off

test: run fuzz

node:
	cd mitlab && go build -buildvcs=false -o ../build/prepare ./prepare
	build/prepare "$$(cat solution.txt)"
	cd build/solution && go run -mod=mod ordeal.invalid/blocking/overlay build -o ../node \
		-mod=mod -buildvcs=false .

run: node
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(RUN_FLAGS)

fuzz: SEARCH_TIME = $(if $(ONLY_RAFT),$(FUZZ_TIME),$(HALF_TIME))
fuzz: fuzz-raft fuzz-kv

fuzz-raft: node
	$(FUZZ) --exec build/node $(FUZZ_FLAGS)

# The service gets a JUnit report of its own.
fuzz-kv: node
	test ! -e build/solution/has-kv || $(FUZZ) --exec 'build/node kv' $(FUZZ_FLAGS:%.xml=%-kv.xml)

clean:
	rm -rf out build

.PHONY: test node run fuzz fuzz-raft fuzz-kv clean
.NOTPARALLEL:
