# make test    runs the scenario and tests/*.yaml, and fuzzes the server
# make test FLAGS=--no-fsync    does the same with a planted bug, and fails

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
FUZZ_RUNS ?= 5
FLAGS     :=
SETTINGS   = $(if $(FLAGS),--set server.vars.flags=$(FLAGS))

test: run fuzz

run:
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) $(RUN_FLAGS) $(SETTINGS)

# Without scheduled faults, the fuzzer chooses its own.
fuzz:
	"$(ORDEAL)" fuzz scenario.yaml --set 'faults=[]' --runs $(FUZZ_RUNS) \
		$(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(SETTINGS)

clean:
	rm -rf out

.PHONY: test run fuzz clean
.NOTPARALLEL:
