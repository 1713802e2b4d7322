# make test    builds the nodes, runs the scenario and tests/*.yaml, and fuzzes the protocol
# make test BUG=replicated-log.no-fsync    does the same with a planted bug, and fails
# make test BASE=DIR    also tests upgrades from the previous version, whose project is in DIR
# make changes BASE=DIR    shows the first step and the metrics in which the two versions differ
# make lint    runs rustfmt and clippy

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
FUZZ_RUNS ?= 200
FUZZ_TIME ?=
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
BUG       :=
PROGRAM    = target/debug/node
BASE      :=
PREVIOUS   = cd \"$(BASE)\" && $$(make -sC '$(BASE)' --no-print-directory program)
VERSIONS   = --exec '$(PROGRAM)' $(if $(BASE),--base "$(PREVIOUS)")
NODE       = $(VERSIONS) $(BUG:%=--bug %)

# With Debian's packages of the crates, the build needs no network. Otherwise, or with CRATES= on
# the command line, Cargo downloads them.
DEBIAN      := /usr/share/cargo/registry
CRATES      ?= $(and $(wildcard $(DEBIAN)/serde_json-*),$(wildcard $(DEBIAN)/base64-*),$(DEBIAN))
CARGO_FLAGS  = --target-dir target $(if $(CRATES),--offline \
	--config 'source.crates-io.replace-with="local"' --config 'source.local.directory="$(CRATES)"')

test: run fuzz

# One command builds the executable and the shared object, so both get the same features and flags.
# Ordeal uses the shared object only while it has the modification time of the executable.
node:
	@[ ! -f src/.main.rs ] || cmp -s src/main.rs src/.main.rs || \
		{ echo 'src/.main.rs must be a link: ln -sf main.rs src/.main.rs' >&2; exit 1; }
	@rm -f target/debug/libnode.so
	cargo build $(CARGO_FLAGS)
	@touch -c -r target/debug/node target/debug/libnode.so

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
	cargo fmt --all -- --check
	cargo clippy $(CARGO_FLAGS) --workspace --all-targets -- -D warnings

clean:
	rm -rf out target

.PHONY: test node run fuzz changes program lint clean
.NOTPARALLEL:
