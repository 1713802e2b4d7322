# make         builds the plug-in
# make test    runs the scenario and tests/*.yaml, and fuzzes the protocol
# make explore    checks every execution of three nodes, within growing bounds
# make coverage    fuzzes the protocol and writes its code coverage to coverage.info
# make test BUG=primary-backup.reads-from-backup    does the same with a planted bug, and fails
# make test BASE=DIR    also tests upgrades from the previous version, whose project is in DIR
# make changes BASE=DIR    shows the first step and the metrics in which the two versions differ

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
CFLAGS    ?= -O2 -g -Wall -Wextra
FUZZ_RUNS ?= 200
FUZZ_TIME ?=
EXPLORE   ?= --for 10s
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
BASE      :=
FROM_BASE  = $(if $(BASE),--base "$(BASE)/$$(make -sC '$(BASE)' --no-print-directory program)")
BUG       :=
ENABLE     = $(BUG:%=--bug %)

protocol.so coverage.so: protocol.c
	include=$$("$(ORDEAL)" --data-dir) && \
	$(CC) -std=c23 -I"$$include" $(CPPFLAGS) $(CFLAGS) -shared -fPIC $(LDFLAGS) -o $@ $^

test: run fuzz

run: protocol.so
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(FROM_BASE) $(RUN_FLAGS) $(ENABLE)

fuzz: protocol.so
	"$(ORDEAL)" fuzz --require-own-code $(KNOWN) --plugin ./protocol.so $(FROM_BASE) \
		--set run.strict=true --runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(ENABLE)

changes: protocol.so
	"$(ORDEAL)" compare scenario.yaml $(KNOWN) $(FROM_BASE) $(CHANGES_FLAGS)

# A later version calls this target to build its base, and to learn that plug-in's file.
program: protocol.so
	@echo protocol.so

explore: protocol.so
	"$(ORDEAL)" explore --require-own-code --plugin ./protocol.so $(EXPLORE) $(ENABLE)

# Without no-prune, clang omits the probes of some blocks.
NO_PRUNE := ,no-prune
coverage.so: override CFLAGS += -g -O0 \
	-fsanitize-coverage=trace-pc$(if $(findstring clang,$(shell $(CC) --version)),$(NO_PRUNE))

coverage: coverage.so
	"$(ORDEAL)" fuzz $(KNOWN) --plugin ./coverage.so --runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) \
		$(FUZZ_FLAGS) $(ENABLE) --coverage

clean:
	rm -rf protocol.so coverage.so coverage.info out

# The plug-in is always rebuilt, because make does not know which files it includes.
.PHONY: protocol.so coverage.so test run fuzz changes program explore coverage clean
.NOTPARALLEL:
