# make test    builds the nodes, runs the scenario and tests/*.yaml, and fuzzes the protocol
# make test BUG=replicated-log.no-fsync    does the same with a planted bug, and fails
# make test BASE=DIR    also tests upgrades from the previous version, whose project is in DIR
# make changes BASE=DIR    shows the first step and the metrics in which the two versions differ
# make lint    compiles with all warnings as errors

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
FUZZ_RUNS ?= 200
FUZZ_TIME ?=
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
BUG       :=
PROGRAM    = build/node
BASE      :=
PREVIOUS   = cd \"$(BASE)\" && $$(make -sC '$(BASE)' --no-print-directory program)
VERSIONS   = --exec '$(PROGRAM)' $(if $(BASE),--base "$(PREVIOUS)")
NODE       = $(VERSIONS) $(BUG:%=--bug %)

MAIN      := Replica
JARS      := $(sort $(wildcard lib/*.jar))
# These flags save CPU time in a JVM that runs one handler at a time.
JVM_FLAGS := -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
JAVAC      = javac $(JVM_FLAGS:%=-J%) -g -encoding UTF-8 -cp 'lib/*' $$(find src sdk -name '*.java')

test: run fuzz

node: build/node

# A fixed date gives equal jars, so that Ordeal can resume and merge searches of the same code.
build/node: $(shell find src sdk) $(JARS) Makefile
	rm -rf build/classes
	$(JAVAC) -d build/classes
	jar $(JVM_FLAGS:%=-J%) --create --file $@.jar --date 2000-01-01T00:00:00Z -C build/classes .
	printf '%s\n' '#!/bin/sh' 'build=$$(dirname "$$(realpath "$$0")")' \
		'jars="$$build/node.jar"' $(JARS:%='jars="$$jars:$$build/../%"') \
		'exec java -ea $(JVM_FLAGS) -cp "$$jars" $(MAIN) "$$@"' > $@
	chmod +x $@

run: node
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(RUN_FLAGS) $(NODE)

fuzz: node
	"$(ORDEAL)" fuzz --require-own-code $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(NODE)

changes: node
	"$(ORDEAL)" compare scenario.yaml $(KNOWN) $(CHANGES_FLAGS) $(VERSIONS)

# A later version calls this target to build its base, and to learn that program's command.
program: node
	@echo '$(PROGRAM)'

lint:
	$(JAVAC) -Xlint:all,-path -Werror -d build/lint

clean:
	rm -rf out build

.PHONY: test node run fuzz changes program lint clean
.NOTPARALLEL:
