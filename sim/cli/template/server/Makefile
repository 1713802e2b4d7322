# make calibrate    measures the server, and prints the settings to add before fuzzing
# make test    runs the scenario and tests/*.yaml, and calibrates and fuzzes the server
# make test FLAGS=--no-fsync    does the same with a planted bug, and fails

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
FUZZ_RUNS ?= 10
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
FLAGS     :=
SETTINGS   = $(if $(FLAGS),--set server.vars.flags=$(FLAGS))

test: run calibrate fuzz

# Add the command that builds your server, such as `$(MAKE) -C ..`. CI has no other build step.
build:

run: build
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(RUN_FLAGS) $(SETTINGS)

calibrate: build
	"$(ORDEAL)" calibrate scenario.yaml $(SETTINGS)

# A finding keeps its FLAGS, so in found/ it would also fail later searches without them.
fuzz: build
	"$(ORDEAL)" fuzz scenario.yaml --require-own-code $(KNOWN) --runs $(FUZZ_RUNS) \
		$(if $(FLAGS),--found out/found) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(SETTINGS)

clean:
	rm -rf out

.PHONY: test build run calibrate fuzz clean
.NOTPARALLEL:
