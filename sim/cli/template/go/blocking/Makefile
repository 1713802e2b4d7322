# make test    builds the nodes, runs the scenario and tests/*.yaml, and fuzzes the protocol
# make test BUG=replicated-log.no-fsync    does the same with a planted bug, and fails
# make test BASE=DIR    also tests upgrades from the previous version, whose project is in DIR
# make changes BASE=DIR    shows the first step and the metrics in which the two versions differ
# make coverage    fuzzes the protocol, and lists the lines that no run executed
# make lint    runs gofmt and go vet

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
	"$(ORDEAL)" fuzz --require-own-code $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(NODE)

changes: node
	"$(ORDEAL)" compare scenario.yaml $(KNOWN) $(CHANGES_FLAGS) $(VERSIONS)

# A later version calls this target to build its base, and to learn that program's command.
program: node
	@echo '$(PROGRAM)'

# Each process saves its data when it exits, so the nodes must not run inside Ordeal's workers.
COVER = build/coverage
coverage:
	@go list -f '{{context.ReleaseTags}}' unsafe | grep -q go1.20 || \
		{ echo "make coverage needs Go 1.20 or later, not $$(go env GOVERSION)" >&2; exit 2; }
	rm -rf $(COVER) coverage.info && mkdir -p $(COVER)
	go list -buildvcs=false -deps -f '$(LOCAL)' . | grep -v '^ordeal[. ]' >$(COVER)/packages
	$(GO) build -no-library -buildvcs=false -cover -o $(COVER)/node \
		-coverpkg="$$(cut -d' ' -f1 $(COVER)/packages | paste -sd,)" .
	GOCOVERDIR=$(COVER) ORDEAL_LIBRARY=off "$(ORDEAL)" fuzz $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) \
		--exec $(COVER)/node $(BUG:%=--bug %); \
		status=$$?; go tool covdata textfmt -i $(COVER) -o $(COVER)/profile && \
		awk '$(UNEXECUTED)' $(COVER)/packages $(COVER)/profile && exit $$status

# The packages of this module, and of those that go.mod replaces with a folder, are measured.
LOCAL = {{with .Module}}{{if or .Main (and .Replace (not .Replace.Version))}}{{$$.ImportPath}} {{$$.Dir}}{{end}}{{end}}
# A line of the profile is "PACKAGE/FILE:LINE.COLUMN,LINE.COLUMN STATEMENTS COUNT". This program
# also converts it to the format of lcov.
UNEXECUTED = NR == FNR { folder[$$1] = substr($$0, length($$1) + 2); own = folder[$$1]; next } \
	FNR == 1 { print "\ncode that no run executed:"; next } \
	{ all += $$2; split($$1, at, ":"); split(at[2], span, "[.,]"); match(at[1], "/[^/]*$$"); \
		home = folder[substr(at[1], 1, RSTART - 1)]; \
		path = (home == own ? "" : home "/") substr(at[1], RSTART + 1) } \
	path != file { print (file ? "end_of_record\n" : "") "TN:\nSF:" (file = path) >"coverage.info" } \
	$$2 { for (line = span[1] + 0; line <= span[3] + 0; line++) print "DA:" line "," $$3 >"coverage.info" } \
	$$2 && !$$3 { missed += $$2; print "  " path ":" span[1] "-" span[3] } \
	END { print "end_of_record" >"coverage.info"; print missed + 0 " of " all " statements" }

lint:
	gofmt -d . | awk '{ print } END { exit NR > 0 }'
	$(GO) vet .

clean:
	rm -rf out build coverage.info

.PHONY: test node run fuzz changes program coverage lint clean
.NOTPARALLEL:
