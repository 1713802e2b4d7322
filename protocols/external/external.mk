# Adapters that run third-party libraries as external nodes, with their tests and linters.
# tests/tests.mk includes this file.

# Debian installs Python libraries for this interpreter only.
DEBIAN_PYTHON ?= /usr/bin/python3
PYTHON_SDK    := protocols/external/python
ASYNCIO_SDK   := protocols/external/asyncio
GO_SDK        := protocols/external/go

# Debian installs Go libraries in a GOPATH. A second one has the SDK, under its module path and
# under its earlier name.
DEBIAN_GOPATH ?= /usr/share/gocode
SDK_GOPATH    := $(BUILD)/external/gopath
GO            := env GO111MODULE=off GOFLAGS= GOPATH="$(abspath $(SDK_GOPATH)):$(DEBIAN_GOPATH)" go
# Selects Debian's Rust, which is the oldest supported version, even if rustup has installed another.
DEBIAN_RUST   := env PATH="/usr/bin:$$PATH" CARGO_HOME="$(abspath $(BUILD))/external/cargo"

EXTERNAL_PROGRAMS := $(BUILD)/external/pysyncobj $(BUILD)/external/etcd $(BUILD)/external/hashicorp

external: ## build the command and the adapters for libraries in other languages, build/external/
	@$(DEPENDENCIES) install build pysyncobj etcd hashicorp
	@$(MAKE) all external-programs
external-programs: $(EXTERNAL_PROGRAMS)

# PYTHONPATH can name a patched copy of the library.
$(BUILD)/external/pysyncobj: protocols/external/external.mk
	@mkdir -p $(@D)
	@printf '%s\n' '#!/bin/sh' \
		'export PYTHONPATH="$(abspath $(PYTHON_SDK))$${PYTHONPATH:+:$$PYTHONPATH}"' \
		'unset PYTHONDONTWRITEBYTECODE' \
		'export PYTHONPYCACHEPREFIX="$(abspath $(@D))/pycache"' \
		'exec $(DEBIAN_PYTHON) "$(abspath protocols/external/pysyncobj/node.py)"' > $@
	@chmod +x $@

$(SDK_GOPATH)/src/ordeal.invalid:
	@mkdir -p $@
	@ln -sfn "$(abspath $(GO_SDK))" $@/ordeal
	@ln -sfn "$(abspath $(GO_SDK))" $(@D)/ordeal

# Go tracks the prerequisites itself.
BUILD_ETCD := $(GO) build -buildvcs=false -o $(BUILD)/external/etcd ./protocols/external/etcd
BUILD_ETCD += && $(GO) build -buildvcs=false -tags ordeal_library -buildmode=c-shared \
	-o $(BUILD)/external/etcd.so ./protocols/external/etcd \
	&& touch -r $(BUILD)/external/etcd $(BUILD)/external/etcd.so
$(BUILD)/external/etcd: FORCE | $(SDK_GOPATH)/src/ordeal.invalid
	@$(BUILD_ETCD)

$(SDK_GOPATH)/src/ordeal.invalid/blocking: | $(SDK_GOPATH)/src/ordeal.invalid
	@ln -sfn "$(abspath protocols/external/blocking)" $@

GO_WITH_OVERLAY := $(GO) run ordeal.invalid/blocking/overlay
$(BUILD)/external/hashicorp: FORCE | $(SDK_GOPATH)/src/ordeal.invalid/blocking
	@$(GO_WITH_OVERLAY) build -o $@ -buildvcs=false ./protocols/external/hashicorp

# The example of an unmodified server.
BUILD_RAFTKV := $(GO) build -buildvcs=false -o $(BUILD)/servers/raftkv ./protocols/servers/raftkv
$(BUILD)/servers/raftkv: FORCE
	@$(BUILD_RAFTKV)

# ---- Tests ---------------------------------------------------------------------------------------

# Each scenario meets its expectations. Its name starts with the name of its adapter.
external-scenarios: $(filter-out $(DEFERRED),$(EXTERNAL:.yaml=))
scenarios/external/pysyncobj-%: private REQUIRE := pysyncobj
scenarios/external/etcd-%: private REQUIRE := etcd
$(filter scenarios/external/pysyncobj-%,$(EXTERNAL:.yaml=)): $(BUILD)/external/pysyncobj
$(filter scenarios/external/etcd-%,$(EXTERNAL:.yaml=)): test-etcd-adapter

test-etcd-adapter: | $(SDK_GOPATH)/src/ordeal.invalid
	@if $(call installed,etcd); then $(BUILD_ETCD); fi

.PHONY: test-raftkv
test-raftkv:
	@if $(call installed,raftkv); then $(BUILD_RAFTKV); fi

release-steps: pysyncobj-patched etcd-fuzz

# PySyncObj's data loss disappears after the library is patched.
pysyncobj-patched: $(COMMAND) $(BUILD)/external/pysyncobj
	@$(STEP) tests/external/pysyncobj_patched.sh $< $(BUILD)/$@

# Fuzzing finds the bugs that are planted in the etcd adapter, and no others.
etcd-fuzz: $(COMMAND) test-etcd-adapter
	@$(STEP) tests/external/etcd.sh $< $(BUILD)/external/etcd $(BUILD)/$@

etcd-unit: | $(SDK_GOPATH)/src/ordeal.invalid
	@$(STEP) $(GO) test ./protocols/external/etcd

# The adapter for hashicorp/raft works, and fuzzing finds its planted bug.
hashicorp-adapter: $(COMMAND) $(BUILD)/external/hashicorp
	@$(STEP) tests/blocking/hashicorp.sh $< $(BUILD)/external/hashicorp $(BUILD)/$@

hashicorp-vet: | $(SDK_GOPATH)/src/ordeal.invalid/blocking
	@$(STEP) $(GO_WITH_OVERLAY) vet ./protocols/external/hashicorp

ci-steps: hashicorp-adapter
release-steps: hashicorp-vet
.PHONY: hashicorp-adapter hashicorp-vet

# Debian's gRPC runs unchanged, and repeats exactly.
blocking-grpc: $(COMMAND) | $(SDK_GOPATH)/src/ordeal.invalid/blocking
	@$(STEP) tests/blocking/grpc/test.sh $< $(BUILD)/$@ $(GO_WITH_OVERLAY)

ci-steps: blocking-grpc
.PHONY: blocking-grpc

# A search finds races in the rare code of a Raft over gRPC. Each takes about a minute.
RACE_STEPS := $(addprefix blocking-races/,none election snapshot recovery)
$(RACE_STEPS): blocking-races/%: $(COMMAND) | $(SDK_GOPATH)/src/ordeal.invalid/blocking
	@$(STEP) tests/blocking/races/test.sh $< $* $(BUILD)/$@ $(GO_WITH_OVERLAY)

release-steps: $(RACE_STEPS)
.PHONY: $(RACE_STEPS)

# Each SDK installs from a path and from a Git repository.
SDK_INSTALLS := sdk-install-python sdk-install-go sdk-install-rust sdk-install-java
$(SDK_INSTALLS): sdk-install-%: $(COMMAND)
	@$(STEP) $(DEBIAN_RUST) tests/external/sdk_install.sh $< $* $(BUILD)/$@

ci-steps: etcd-unit $(SDK_INSTALLS)

# The projects of `ordeal init` and their SDKs work.
sdk-go sdk-rust sdk-java: sdk-%: $(COMMAND)
	@$(STEP) $(DEBIAN_RUST) tests/external/sdk.sh $< $* $(BUILD)/$@

# Each project gives the same results with and without its library.
LIBRARY_TESTS := library-go library-python library-rust
$(LIBRARY_TESTS): library-%: $(COMMAND)
	@$(STEP) $(DEBIAN_RUST) tests/external/library.sh $< $* $(BUILD)/$@

ci-steps: library-go library-python
release-steps: $(LIBRARY_TESTS)
.PHONY: $(LIBRARY_TESTS)

# The kit for MIT's labs works with the layouts before and since 2025.
ci-steps: mit-lab-old mit-lab-new
.PHONY: mit-lab-old mit-lab-new
mit-lab-old mit-lab-new: mit-lab-%: $(COMMAND)
	@$(STEP) tests/blocking/lab.sh $< $* $(BUILD)/$@

# asyncio behaves as on CPython's own loop, repeats exactly, and explains its failures.
ASYNCIO_TESTS := asyncio-oracle asyncio-template asyncio-repeats asyncio-failures
$(ASYNCIO_TESTS): asyncio-%: $(COMMAND)
	@$(STEP) tests/blocking/asyncio/test.sh $< $* $(BUILD)/$@

ci-steps: $(ASYNCIO_TESTS)
.PHONY: $(ASYNCIO_TESTS)

# The project of `ordeal init --language go --blocking` works, and so does its whole package.
blocking-template blocking-api: blocking-%: $(COMMAND)
	@$(STEP) tests/blocking/sdk.sh $< $* $(BUILD)/$@

# Goroutines behave as Go allows, repeat exactly, and explain their failures.
blocking-oracle: $(COMMAND)
	@$(STEP) tests/blocking/oracle.sh $< $(BUILD)/$@

ci-steps release-steps: blocking-template blocking-api blocking-oracle
.PHONY: blocking-template blocking-api blocking-oracle

# The same tests pass with the newest runtimes. No target installs micromamba.
newest-go newest-python: newest-%: $(COMMAND)
	@$(STEP) tests/blocking/newest.sh $< $* $(BUILD)/$@

release-steps: $(if $(shell command -v micromamba),newest-go newest-python)
.PHONY: newest-go newest-python

# Servers, goroutines and asyncio have the same TCP. The comparisons with Linux run only on request.
STREAM_TESTS := $(addprefix streams-,server go asyncio linux-go linux-asyncio)
$(STREAM_TESTS): streams-%: $(COMMAND)
	@$(STEP) tests/blocking/streams/test.sh $< $* $(BUILD)/$@

streams-linux-%: private STEP_TIMEOUT := 1800
release-steps: streams-server streams-go streams-asyncio
.PHONY: $(STREAM_TESTS)

# ---- Linters -------------------------------------------------------------------------------------

FLAKE8 = flake8 --max-line-length 100
GOFMT  = ! gofmt -d $(GO_SOURCES) | grep .

# Type annotations are checked outside tests/. Only the adapted library may lack them. mypy checks
# ordeal_asyncio once, through the template that imports it.
$(STAMPS)/sim/cli/template/python/blocking/node.py.ok: $(wildcard $(ASYNCIO_SDK)/*/*.py)
$(STAMPS)/%.py.ok: %.py $(wildcard $(PYTHON_SDK)/*.py) $(PYTHON_SDK)/mypy.ini $(LINT_SETTINGS)
	@$(call linter,sh -c '$(FLAKE8) $< && case $< in (tests/* | $(ASYNCIO_SDK)/*) ;; (*) \
		MYPYPATH=$(PYTHON_SDK):$(ASYNCIO_SDK) mypy --config-file $(PYTHON_SDK)/mypy.ini \
		--cache-dir $(BUILD)/mypy/$* $<; esac')

GO_DIRECTORIES := ./protocols/servers/raftkv
GO_DIRECTORIES += ./$(GO_SDK) ./protocols/external/etcd ./sim/cli/template/go ./tests/external/tour
GO_DIRECTORIES += ./tests/invariants/programs/sdk
# Code that needs the overlay is only formatted here. Its test steps run `go vet`.
GO_SOURCES := $(sort $(shell find $(GO_DIRECTORIES) ./protocols/external ./sim/cli/template \
		./tests/blocking -name '*.go'))
$(STAMPS)/go.ok: $(GO_SOURCES) $(GO_DIRECTORIES) $(wildcard $(GO_DIRECTORIES:=/*)) $(LINT_SETTINGS) \
		| $(SDK_GOPATH)/src/ordeal.invalid
	@$(call linter,sh -c '$(GOFMT) && $(GO) vet -tags ordeal_library $(GO_DIRECTORIES)')

# Cargo needs the template and the SDK in one project. The test programs become its binaries.
RUST_PROJECT := $(BUILD)/external/rust
RUST_FILES   := sim/cli/template/rust/manifest
RUST_TOUR    := tests/external/tour/tour.rs tests/invariants/programs/sdk/tickets.rs
RUST_SOURCES := $(shell cut -d ' ' -f 2 $(RUST_FILES)) $(RUST_TOUR)
$(STAMPS)/rust.ok: $(RUST_FILES) $(RUST_SOURCES) $(LINT_SETTINGS)
	@{ cat $(RUST_FILES); $(foreach file,$(RUST_TOUR),echo src/bin/$(notdir $(file)) $(file);) } | \
		while read -r target source; do install -Dp -m 644 $$source $(RUST_PROJECT)/$$target; done
	@$(call linter,$(DEBIAN_RUST) make -C $(RUST_PROJECT) lint)

JAVA_SOURCES := $(shell find protocols/external/java sim/cli/template/java tests/external \
		tests/invariants -name '*.java')
JAVA_STYLE   := protocols/external/java/checkstyle.xml
$(STAMPS)/java.ok: $(JAVA_SOURCES) $(JAVA_STYLE) $(LINT_SETTINGS)
	@$(call linter,sh -c 'checkstyle -c $(JAVA_STYLE) $(JAVA_SOURCES) && javac --release 17 \
		-Werror -Xlint:all -Xdoclint:all -Xdoclint:-missing -d $(BUILD)/external/java $(JAVA_SOURCES)')

.PHONY: external external-programs external-scenarios test-etcd-adapter pysyncobj-patched etcd-fuzz \
	etcd-unit sdk-go sdk-rust sdk-java $(SDK_INSTALLS)
