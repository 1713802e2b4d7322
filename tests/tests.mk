# Tests, linters and measurements. The top-level Makefile includes this file; see tests/README.md.

PROGRAMS := tests/bench/main.c tests/soak.c tests/fingerprints.c tests/agreement.c \
	    tests/mutants/list.c
BENCH    := $(wildcard tests/bench/*.c)
# Test code that the programs use too.
SHARED   := $(addprefix tests/consistency/,histories.c agreement.c figures.c patterns.c) \
	    $(addprefix tests/transactions/,histories.c twin.c) tests/protocols/mutations.c
TESTS    := $(filter-out $(PROGRAMS) $(BENCH),$(sort $(wildcard tests/*.c tests/*/*.c)))
TESTS    := $(filter-out tests/tools/% tests/data/% tests/fuzzers/target.c,$(TESTS))
suites_in = $(shell sed -n 's/^CU_TestInfo \(.*\)_tests\[\].*/\1/p' $(1))
SUITES   := $(call suites_in,$(TESTS))

# The scenarios of external nodes have their own rules, in protocols/external/external.mk.
EXTERNAL    := $(filter scenarios/external/%,$(SCENARIOS))
SERVERS     := $(filter scenarios/servers/%,$(SCENARIOS))
SERVER_BUGS := $(filter scenarios/bugs/%,$(SCENARIOS))
SCENARIOS   := $(filter-out $(EXTERNAL) $(SERVERS) $(SERVER_BUGS),$(SCENARIOS))
ZOO         := $(filter scenarios/zoo/%,$(SCENARIOS))
BEYOND      := $(filter scenarios/beyond/%,$(SCENARIOS))
THIRD_PARTY := $(filter scenarios/foreign/%,$(SCENARIOS))
CORRECT     := $(filter-out $(ZOO) $(BEYOND) $(THIRD_PARTY),$(SCENARIOS))
CHAOTIC     := $(filter %chaos.yaml,$(CORRECT))
BASELINED   := $(shell grep -lE '^ *- baseline' $(CORRECT))
TAPES       := $(notdir $(patsubst %/chaos.yaml,%,$(CHAOTIC:%-chaos.yaml=%)))

# The level of the tests: quick, full or all. Only at the last do all builds have runs of one length.
ifneq ($(filter determinism determinism/%,$(MAKECMDGOALS)),)
LEVEL ?= all
endif
LEVEL ?= $(if $(filter msan,$(MAKECMDGOALS)),full,quick)
check_level = $(if $(filter quick full all,$(LEVEL)),,$(error LEVEL is '$(LEVEL)'; accepted: quick, full, all))
# Expands to the argument for the level: $(call by_level,QUICK,FULL,ALL).
by_level = $(if $(filter quick,$(LEVEL)),$(1),$(if $(filter full,$(LEVEL)),$(2),$(3)))

# The quick level leaves out these searches for bugs of third-party libraries.
DEFERRED := $(call by_level,%/pysyncobj-restarts %/libraft-chaos %/libraft-busy-commits-nothing \
	%/etcd-demoted-leader,,)

# The variant of the command under test: nolto or release.
TESTED  := nolto
COMMAND := $(BUILD)/$(TESTED)/ordeal

# Runs a command as the step $(1), with the log $(2), for at most STEP_TIMEOUT seconds. A target sets
# REQUIRE to the optional dependency groups that it needs, and INPUTS to the files of OWN_INPUTS that
# it reads.
STEP_TIMEOUT ?= $(call by_level,900,1800,14400)
SAMPLING = $(foreach name,TEST_SCALE TEST_SEED EVERY_TEST \
	   $(if $(filter command,$(origin ASAN_OPTIONS)),ASAN_OPTIONS),$($(name):%=$(name)=%))
step = $(check_level)TEST_LEVEL=$(LEVEL) $(SAMPLING) tests/step.sh --timeout $(STEP_TIMEOUT) \
       --rerun '$(strip $(1) LEVEL=$(LEVEL) TESTED=$(TESTED) $(SAMPLING))' \
       $(if $(REQUIRE),--require '$(REQUIRE)') $(if $(STEP_RESUME),--inputs '$(INPUTS)') $(2)
# make test-all runs some steps at two levels, and counts both.
STEP_LOGS := $(BUILD)/steps$(call by_level,,,/all)
STEP = $(call step,$@,$(STEP_LOGS)/$@.txt)
# Succeeds if the dependency groups $(1) are installed.
installed = $(DEPENDENCIES) probe $(1) >/dev/null

# The sources of the suites that start commands, which take nearly all the time.
STARTERS = $(sort $(filter tests/selftest/%,$(TESTS)) $(shell grep -l shell $(TESTS)))

test-adapters:
	@if $(call installed,libraft); then $(MAKE) -s adapters; fi

# Programs that several tests run unchanged, as paths in tests/. The tests find them in $BUILT.
FIXTURES := $(addprefix maelstrom/programs/,ids store workloads) \
	    $(addprefix selftest/programs/,limited lock_server watch_server workload_server) \
	    $(addprefix selftest/programs/stalling_,maelstrom node server) \
	    $(addprefix supervisor/servers/,fragile journal mesh owner router store) \
	    supervisor/clients/store supervisor/network/peer supervisor/network/silence tools/container
PORTABLE_FIXTURES := $(FIXTURES:%=tests/%.c)
ifeq ($(shell uname -m),x86_64)
FIXTURES += $(addprefix supervisor/servers/,intrusive machine without_cpuid_fault)
endif
FIXTURES := $(FIXTURES:%=$(BUILD)/programs/%)
$(FIXTURES): $(BUILD)/programs/%: tests/%.c | $(BUILD)/configured
	@mkdir -p $(@D)
	@cc -D_GNU_SOURCE -I. -pthread -MMD -MP -o $@ $< -Wl,--as-needed -ljansson -lresolv
-include $(wildcard $(FIXTURES:=.d))

FIXTURES += $(BUILD)/programs/external/random/node
$(BUILD)/programs/external/random/node: $(wildcard tests/external/random/*.[ch])
	@mkdir -p $(@D) && cc -D_GNU_SOURCE -I. -o $@ $(filter %.c,$^) -ljansson

FIXTURES += $(BUILD)/programs/hotstuff.so
$(BUILD)/programs/hotstuff.so: $(wildcard protocols/examples/hotstuff/*.[ch]) sim/ordeal.h
	@mkdir -p $(@D) && cc -O1 -I. -shared -fPIC -o $@ $(filter %.c,$^)

# A folder's programs.mk adds its own programs to FIXTURES.
include $(sort $(wildcard tests/*/programs.mk tests/*/*/programs.mk))

# ---- Build variants ------------------------------------------------------------------------------

# The test programs of a variant. `make san/raft` runs one suite in one variant.
# $(1): the variant; $(2): the variant of the command that the suites start.
define test_programs
$(BUILD)/$(1)/unit: $$($(1)_OBJECTS) $$(call objects_of,$(1),$$(TESTS))
	@$$($(1)_LINK) -lcunit
$(PROGRAMS:%.c=$(BUILD)/$(1)/%) $(BUILD)/$(1)/tests/fuzzers/target: \
		%: %.o $$($(1)_OBJECTS) $$(SHARED:%.c=$(BUILD)/$(1)/%.o)
	@$$($(1)_LINK)
$(BUILD)/$(1)/tests/bench/main: $(BENCH:%.c=$(BUILD)/$(1)/%.o)
$(BUILD)/$(1)/unit $(BUILD)/$(1)/tests/bench/main: $(BUILD)/$(2)/image.o
$(BUILD)/$(1)/tests/main.o: $(BUILD)/suites.h
$(BUILD)/$(1)/tests/main.o: private LANGUAGE += -I$(BUILD)

unit-$(1): $(patsubst %,$(1)/%,$(filter-out real_disks,$(SUITES)))
$(SUITES:%=$(1)/%): $(1)/%: $(BUILD)/$(1)/unit $(BUILD)/$(2)/ordeal $(FIXTURES) | test-adapters
	@ORDEAL=$(BUILD)/$(2)/ordeal TEST_PROGRAMS=$(BUILD)/programs $$(SELECTION) \
		$$(call step,$$@,$(BUILD)/$(1)/suites/$$*.txt) $$< $$*
$(1)/modules $(1)/units: $(BUILD)/$(2)/sql-client $(BUILD)/$(2)/objects.txt
$(BUILD)/$(1)/objects.txt: $(BUILD)/units.mk | $(BUILD)/$(1)/ordeal
	@echo $$(call objects_of,$(1),$(SOURCES) $(IMAGE_MAIN) $(SQL_CLIENT)) > $$@
$(1)/sql_client: $(BUILD)/$(1)/sql-client
.PHONY: unit-$(1) $(SUITES:%=$(1)/%)
endef

SANITIZE := -O1 -gline-tables-only -fno-sanitize-recover=all -Werror
LLD      := -fuse-ld=lld
# Use DEBUG=-g for variables in a debugger.
DEBUG    ?= -g1

$(eval $(call variant,gcc,gcc,-O2 -Werror $$(DEBUG)))
$(eval $(call variant,dev,clang-22,-Werror -O0 -gline-tables-only -fuse-ld=lld -Qunused-arguments))
# Relocating the sanitizers' data would double the time of a short command.
$(eval $(call variant,san,clang-22,$(SANITIZE) -O0 -fsanitize=address$(COMMA)undefined,$(LLD) -no-pie))
$(eval $(call variant,msan,clang-22,$(SANITIZE) -fsanitize=memory))
$(eval $(call variant,fuzzers,clang-22,$(SANITIZE) \
	-fsanitize=fuzzer-no-link$(COMMA)address$(COMMA)undefined))
$(foreach name,release gcc dev san msan fuzzers,$(eval $(call test_programs,$(name),$(name))))
$(eval $(call test_programs,nolto,$(TESTED)))

# Optimize only the code that saves more time in the tests than it costs to compile.
$(BUILD)/dev/sim/world/%.o $(BUILD)/dev/sim/consistency/%.o: FILE_FLAGS := -O1
$(BUILD)/san/sim/world/%.o $(BUILD)/san/sim/consistency/%.o: FILE_FLAGS := -O1
$(patsubst %,$(BUILD)/san/sim/transactions/%.o,commit_order saturate serial): FILE_FLAGS := -O1
$(SHARED:%.c=$(BUILD)/nolto/%.o): FILE_FLAGS := -O1
$(BUILD)/gcc/tests/%.o: FILE_FLAGS := -O0
$(foreach name,release nolto,$(call objects_of,$(name),$(filter-out $(SHARED),$(TESTS)))): \
	FILE_FLAGS := -O0 -fno-lto
# Tracing comparisons helps libFuzzer with parsers, but would dominate the cost of a simulation.
$(BUILD)/fuzzers/%.o: FILE_FLAGS := -fno-sanitize-coverage=trace-cmp,indirect-calls
$(BUILD)/fuzzers/sim/scenario/%.o $(BUILD)/fuzzers/sim/histories/%.o: FILE_FLAGS :=

# The list also changes if a suite's file is removed.
$(BUILD)/suites.h: FORCE | $(BUILD)/configured
	@list=$$(printf 'SUITE(%s)\n' $(sort $(SUITES))); echo "$$list" | cmp -s - $@ || echo "$$list" > $@

# ---- make test -----------------------------------------------------------------------------------

test-deps:
	@$(DEPENDENCIES) install build viewer libdw test
all-deps:
	@$(DEPENDENCIES) install all

# Forgets the counts of earlier steps. $(1): the number of steps that follow, if it is known.
begin_steps = mkdir -p $(BUILD) && find $(BUILD) -name '*.count' -delete && \
	      echo $(1) > $(BUILD)/progress.txt && touch $(BUILD)/progress.txt.start
# Runs the goals $(1) with the variables $(2), and prints their time. A recipe marks it with `+`,
# because the steps would otherwise run one at a time.
run_steps   = STEP_PROGRESS=$(BUILD)/progress.txt tests/times.sh '$(1)' $(BUILD) $(MAKE) -k $(1) $(2)
refuse_selection = ! env | grep -E '^ONLY(_[A-Z]+)?=.' || { echo 'this check takes no selection'; exit 2; }

# .ci/run sets STEPS to ci-steps.
test: STEPS := steps
test: IS_CI = $(filter ci-steps,$(STEPS))
test: test-deps ## run the quick tests and every planted bug; LEVEL=full runs more
	@$(check_level)$(if $(IS_CI),$(refuse_selection))
	@$(call begin_steps,$(if $(IS_CI),,$(STEP_COUNT))) && find $(BUILD) -name '*.failed' -delete
	+@$(call run_steps,$(STEPS),COPIED=$(TESTED)); tests/summary.sh $(if $(IS_CI),--no-skips) $(BUILD) $$?

CI_RUN        := .ci/run
RELEASE_STEPS := release-steps
describe_tree  = git rev-parse --short=8 HEAD 2>/dev/null || echo unknown; \
		 [ -z "$$(git status --porcelain 2>/dev/null)" ] || echo with uncommitted changes
# The key of the inputs that all steps share; see step.sh. Their list is too long for a command line.
# It also selects the new seed, so that a resumed run has the same one.
test-all: RESUME = $(shell mkdir -p $(BUILD))$(file >$(BUILD)/inputs.txt,$(SHARED_INPUTS))$(shell \
	{ echo $(CC) $(CPPFLAGS) $(CFLAGS); xargs cksum <$(BUILD)/inputs.txt; } | cksum | cut -d ' ' -f 1)
test-all: all-deps ## run .ci/run, and then the checks that only a release needs
	@$(refuse_selection)
	@$(call begin_steps)
	+@export STEP_RESUME='$(RESUME)'; status=0; commit=$$(echo $$($(describe_tree))); \
	seed=$(or $(TEST_SEED),$$((2 + $$(echo "$$STEP_RESUME" | cksum | cut -d ' ' -f 1) % 999))); \
	echo "to keep these results after any edit: make $@ RESUME=$$STEP_RESUME TEST_SEED=$$seed"; \
	$(CI_RUN) || status=$$?; \
	$(call run_steps,$(RELEASE_STEPS),LEVEL=all TESTED=release WERROR=-Werror TEST_SEED=$$seed \
		TEST_SCALE=$(or $(TEST_SCALE),$(RELEASE_SCALE))) || status=$$?; \
	now=$$(echo $$($(describe_tree))); [ "$$now" = "$$commit" ] || commit="$$commit, and later $$now"; \
	tests/summary.sh --no-skips --commit "$$commit" $(BUILD) $$status
	@find $(BUILD) -name '*.passed' -delete

# An edit of one of these files repeats only the steps of make test-all that name it in INPUTS.
TREE        = $(sort $(shell find Makefile README.md sim protocols scenarios reports tests -type f \
	      ! -name '*~' ! -name '*.swp' ! -name '*.pyc'))
PAGES       = $(filter-out sim/cli/template/% tests/compat/%,$(filter %.md,$(TREE)))
SUITE_FILES = $(shell grep -l ^CU_TestInfo $(TESTS))
OWN_INPUTS  = $(PAGES) $(SUITE_FILES) $(addprefix tests/,bench/% levels.tsv lint%)
SHARED_INPUTS = $(filter-out $(OWN_INPUTS),$(TREE))
ifneq ($(STEP_RESUME),)
PAGES := $(PAGES)
# A suite reads its source. It may read the pages if that source mentions one, or a command that does.
PAGE_READERS := $(shell grep -lE '[.]md|docs|markdown|explain|install|manual|[.]py' $(SUITE_FILES))
$(foreach suite,$(shell grep -o '^CU_TestInfo .*_tests' $(TESTS) | sed 's/CU_TestInfo //; s/_tests$$//'), \
	$(eval source := $(firstword $(subst :, ,$(suite)))) \
	$(eval $(addsuffix /$(lastword $(subst :, ,$(suite))),nolto san release): private INPUTS := \
		$(source) $(if $(filter tests/tree/%,$(source)),$(filter $(OWN_INPUTS),$(TREE)), \
			$(if $(filter $(source),$(PAGE_READERS)),$(PAGES)))))
manual fleet package sdk-install-java: private INPUTS := $(PAGES)
hosts/container hosts/no-ptrace: private INPUTS := $(SUITE_FILES) $(PAGES) tests/levels.tsv
real-disks: private INPUTS := tests/supervisor/test_real_disks.c
endif

retest: ## run only the failed steps again, each at its level
	@steps=$$(find $(BUILD) -name '*.failed' -exec cat {} + 2>/dev/null); \
	[ "$$steps" ] || { echo 'no step has failed; after a build error, run make test'; exit 1; }; \
	find $(BUILD) -name '*.count' -delete; \
	echo "$$steps" | tests/times.sh $@ $(BUILD) xargs -L 1 $(MAKE); tests/summary.sh $(BUILD) $$?

# make test. The command comes first, so that its link overlaps with other compilations.
steps: $(BUILD)/ordeal canary zoo-off external-scenarios unit-nolto
steps: fingerprints-nolto regressions third-party manual
STEP_COUNT = $(words canary zoo-off regressions manual $(SCENARIO_FOLDERS) \
	$(filter-out real_disks $(DEFERRED),$(SUITES) $(EXTERNAL:.yaml=) $(THIRD_PARTY:.yaml=)))

# ---- .ci/run -------------------------------------------------------------------------------------

ci-steps: steps browser sdk-go
ci-steps: server-scenarios real-disks
ci-steps: $(patsubst %.c,$(BUILD)/san/%.o,$(PROGRAMS) $(BENCH))
# In .ci/run, the sanitizers get the full level of the file readers, and the quick level of the suites
# that start no commands and of a few that do. make test-all has the quick level of the others.
ifneq ($(filter ci-steps release-steps,$(MAKECMDGOALS)),)
READERS   := $(filter $(addprefix tests/,base/% cli/test_check% compat/%verdicts.c histories/% scenario/%), \
	     $(TESTS))
SAN_LATER := $(filter-out command modules results real_disks, \
	     $(call suites_in,$(filter-out $(READERS),$(STARTERS))))
ci-steps: $(addprefix san/,$(filter-out $(SAN_LATER) real_disks,$(SUITES)))
release-steps: $(SAN_LATER:%=san/%)
$(addprefix san/,$(call suites_in,$(filter-out $(READERS),$(TESTS)))): private override LEVEL := quick
endif

# .ci/run has a scenario for each unmodified server, and make test-all has the others.
CI_SERVERS := $(addprefix scenarios/servers/,etcd-chaos redis-sentinel zookeeper-chaos raftkv-chaos \
	postgres galera postgres-2pc etcd-members zookeeper-locks)
server-scenarios: $(CI_SERVERS) zookeeper-watches

# ---- The steps that only a release needs ---------------------------------------------------------

# The percentage of the largest samples that make test-all runs.
RELEASE_SCALE := 10

# The optimized build runs the tests that the full level has deferred, or that have other cases now.
# The logs of .ci/run name them; see main.c.
ifeq ($(MAKECMDGOALS),release-steps)
FULL_LOGS := $(BUILD)/nolto/suites
NEW_CASES := $(filter $(SUITES),$(basename $(notdir \
	     $(shell grep -alE '^(DEFERRED|VARIES): ' $(FULL_LOGS)/*.txt))))
$(NEW_CASES:%=release/%): private SELECTION = FULL_LOG=$(FULL_LOGS)/$(@F).txt
release-steps: $(NEW_CASES:%=release/%)
endif

# Of the other steps of .ci/run, only those run again that have more cases at the level `all`.
release-steps: zoo-off real-disks sdk-go sdk-rust sdk-java
release-steps: determinism fleet hosts $(PROGRAMS:%.c=$(BUILD)/gcc/%)
reports_version = $(and $(filter release-steps,$(MAKECMDGOALS)),$(findstring $(2),$(shell $(1) --version 2>&1 || true)))
# No target installs Consul, Ceph or MySQL, so they run only if they are in PATH.
has_mysql = $(and $(call reports_version,mysqld,Ver),$(if $(call reports_version,mysqld,MariaDB),,yes))
release-steps: $(filter-out %/consul %/ceph %/mysql-group $(CI_SERVERS),$(SERVERS:.yaml=))
release-steps: $(if $(shell command -v consul),scenarios/servers/consul)
release-steps: $(if $(shell command -v ceph-mon),scenarios/servers/ceph ceph-stale-read)
release-steps: $(if $(has_mysql),scenarios/servers/mysql-group mysql-stale-read)
# A scenario in scenarios/bugs needs the version that has the bug. These run with Debian 12's.
CEPH_BUGS := $(filter scenarios/bugs/ceph%,$(SERVER_BUGS:.yaml=))
release-steps: $(if $(call reports_version,ceph-mon,16.2.15),$(CEPH_BUGS))
DQLITE_BUGS := $(filter scenarios/bugs/dqlite%,$(SERVER_BUGS:.yaml=))
release-steps: $(if $(call reports_version,dpkg-query -W go-dqlite --,1.11.5),$(DQLITE_BUGS))
ETCD_BUGS := compaction-crash defragment-full-disk first-boot flipped-bit retried-read stalled-leader
release-steps: $(if $(call reports_version,etcd,3.4.23),$(ETCD_BUGS:%=scenarios/bugs/etcd-%))
REDIS_BUGS := $(filter scenarios/bugs/redis%,$(SERVER_BUGS:.yaml=))
release-steps: $(if $(call reports_version,redis-server,v=7.0.15),$(REDIS_BUGS))
release-steps: $(if $(wildcard /usr/share/java/zookeeper-3.8.0.jar),scenarios/bugs/zookeeper-unsynced-snapshot)
MARIADB_BUGS := $(addprefix scenarios/bugs/,galera-view-collision mariadb-lost-rename)
release-steps: $(if $(call reports_version,mariadbd,10.11.19),$(MARIADB_BUGS))
release-steps:
	@echo 'not run, for lack of their server or version:' \
		$(notdir $(filter-out $^ $(CI_SERVERS),$(SERVERS:.yaml=) $(SERVER_BUGS:.yaml=) crash-ids))
	@$(if $(filter newest-go,$^),,echo 'not run, for lack of micromamba: newest-go newest-python')

release-steps: $(if $(call reports_version,etcd,3.4.23),crash-ids)
crash-ids: $(COMMAND)
	@$(STEP) tests/crash_ids.sh $< $(BUILD)/$@

# Each planted bug is detected.
canary: $(COMMAND)
	@$(STEP) $< zoo --canary

# The same scenarios pass with their bugs turned off.
ZOO_SEEDS := 1..$(call by_level,1,2,20)
PLANTED   := $(shell grep -l ^bugs: $(ZOO))
zoo-off: $(COMMAND)
	@$(STEP) $< run $(PLANTED) --no-bugs --seeds $(ZOO_SEEDS) --quiet --no-plots --out $(BUILD)/$@

# No metric is worse than its baseline.
regressions: $(COMMAND)
	@$(STEP) $< run $(BASELINED) --quiet --no-plots --out $(BUILD)/$@

# The bugs of third-party libraries are still detected.
third-party: $(filter-out $(DEFERRED),$(THIRD_PARTY:.yaml=))
$(THIRD_PARTY:.yaml=): private REQUIRE := libraft
$(THIRD_PARTY:.yaml=): | test-adapters

$(filter scenarios/servers/etcd%,$(SERVERS:.yaml=)): private REQUIRE := etcd-server
$(filter scenarios/servers/redis%,$(SERVERS:.yaml=)): private REQUIRE := redis
$(filter scenarios/servers/zookeeper%,$(SERVERS:.yaml=)): private REQUIRE := zookeeper
$(filter scenarios/servers/postgres%,$(SERVERS:.yaml=)): private REQUIRE := postgres
$(filter scenarios/servers/galera%,$(SERVERS:.yaml=)): private REQUIRE := galera
$(filter scenarios/servers/raftkv%,$(SERVERS:.yaml=)): private REQUIRE := raftkv
$(filter scenarios/servers/raftkv%,$(SERVERS:.yaml=)): test-raftkv

# A scenario that needs optional dependencies is a step of its own, named after its file.
SCENARIO_STEPS := $(THIRD_PARTY:.yaml=) $(EXTERNAL:.yaml=) $(SERVERS:.yaml=) $(SERVER_BUGS:.yaml=)
$(SCENARIO_STEPS): $(COMMAND)
	@$(STEP) $(COMMAND) run $@.yaml --quiet --no-plots --out $(BUILD)/$@ $(SETTINGS)
ifeq ($(LEVEL),quick)
scenarios/external/etcd-chaos: private SETTINGS := --seeds 1..2
endif
# After a compaction, a watch of etcd 3.4.23 can miss a deletion.
scenarios/servers/etcd-watch: private SETTINGS := \
	--set 'workload.mix={write: 25%, delete: 15%, read: 10%, batch: 15%, watch: 5%, poll: 30%}'

zookeeper-watches: private REQUIRE := zookeeper
zookeeper-watches: $(COMMAND)
	@$(STEP) $< run servers/zookeeper --set server.workload=lossy-watches --set workload.think=50ms \
		--quiet --no-plots --out $(BUILD)/$@

# An isolated monitor keeps its lease if its clock steps back.
ceph-stale-read: $(COMMAND)
	@$(STEP) $< run servers/ceph --set server.survives=null --set workload.random_server=true \
		--set 'faults=[{at: 5s, isolate: n3, clients: stay}, {at: 5s, clock_jump: n3, by: -60s}]' \
		--set 'expect=[violation: {of: linearizability, within: 3}]' \
		--quiet --no-plots --out $(BUILD)/$@

# A secondary with a slow disk serves reads without waiting for its backlog.
mysql-stale-read: $(COMMAND)
	@$(STEP) $< run servers/mysql-group --set server.vars.consistency=EVENTUAL --set run.duration=8s \
		--set workload.random_server=true --set run.safety_only=true \
		--set 'faults=[{at: 6s, slow_disk: follower, times: 100x}]' \
		--set 'expect=[violation: {of: strict-serializability, within: 3}]' \
		--quiet --no-plots --out $(BUILD)/$@

# The file system and its crash model agree with ext4 and XFS. This suite needs root.
real-disks: private REQUIRE := disks
real-disks: $(BUILD)/nolto/unit $(COMMAND)
	@[ "$$(id -u)" = 0 ] || sudo true || true # A step cannot ask for a password.
	@$(STEP) $$([ "$$(id -u)" = 0 ] || echo sudo -n) env TEST_LEVEL=$(LEVEL) $(SAMPLING) \
		ORDEAL=$(COMMAND) $< real_disks

# make test also passes in a default container and without ptrace, and Ordeal compiles for 64-bit Arm.
hosts: hosts/container hosts/no-ptrace hosts/arm ## check make test against containers and 64-bit Arm
HOST_SUITES = $(filter-out real_disks,$(call suites_in,$(shell \
	grep -lE 'supervisor/|server:|gdb|strace|unshare|fsanitize' $(TESTS))))
hosts/container hosts/no-ptrace: hosts/%: $(BUILD)/nolto/unit $(COMMAND) $(FIXTURES) \
		$(addprefix $(BUILD)/$(TESTED)/,sql-client objects.txt) | test-adapters
	@ORDEAL=$(COMMAND) TEST_PROGRAMS=$(BUILD)/programs $(STEP) tests/hosts.sh $* $< $(HOST_SUITES)
SYSTEM_SOURCES = $(shell grep -lE '<(sys|linux|asm)/|supervisor/|__x86_64__' $(SOURCES) $(IMAGE_MAIN) $(TESTS))
ARM_CHECK = clang-22 --target=aarch64-linux-gnu -isystem /usr/aarch64-linux-gnu/include \
	    -std=c23 -fsyntax-only -Werror
hosts/arm: private REQUIRE := clang arm
hosts/arm: $(BUILD)/suites.h
	@$(STEP) sh -c '$(ARM_CHECK) -D_GNU_SOURCE -I. $(PORTABLE_FIXTURES) && \
		$(ARM_CHECK) $(LANGUAGE) $(WARNINGS) -I$(BUILD) $(SYSTEM_SOURCES)'

# The archive of make dist works. Its test uses the variant that links quickly.
ci-steps: archive
archive: $(BUILD)/nolto/ordeal.tar.gz $(COMMAND)
	@$(STEP) tests/tree/archive.sh $^
.PHONY: archive

# The package of make deb works outside the source tree. Its build shares objects with the release
# variant, so it waits for them.
release-steps: package
package: private REQUIRE := deb
package: $(BUILD)/release/ordeal
	@$(STEP) tests/tree/package.sh $< $(BUILD)/ordeal_$(VERSION)_$$(dpkg --print-architecture).deb
.PHONY: package

# The trace viewer works in Chromium.
browser: $(COMMAND) ## test the trace viewer in headless Chromium
	@ORDEAL=$< $(STEP) node tests/viewer/test.js

# The generated tables of the manual are current.
manual: $(COMMAND)
	@$(STEP) sim/docs/generate.sh $< --check $(MANUAL)

# Every scenario is deterministic. There is a step for each variant and folder, such as
# fingerprints/san/raft. The sanitized build runs each scenario only once. Above the quick level,
# each scenario of a correct system must also meet its obligations.
COMPARED         := release gcc san
SCENARIO_FOLDERS := $(sort $(patsubst scenarios/%/,%,$(dir $(SCENARIOS))))
EXTENT            = $(call by_level,--start 1,,)
fingerprints/san/%: EXTENT = --once $(call by_level,--start 1,--start 10,)
fingerprints/%/foreign: private REQUIRE := libraft

define fingerprint_steps
fingerprints-$(1): $(SCENARIO_FOLDERS:%=fingerprints/$(1)/%)
$(SCENARIO_FOLDERS:%=fingerprints/$(1)/%): fingerprints/$(1)/%: $(BUILD)/$(1)/tests/fingerprints
	@$$(STEP) $$< $$(if $$(filter scenarios/$$*/%,$$(CORRECT)),--strict) $$(EXTENT) \
		$$(filter scenarios/$$*/%,$$(SCENARIOS))
fingerprints/$(1)/foreign: | test-adapters
.PHONY: fingerprints-$(1) $(SCENARIO_FOLDERS:%=fingerprints/$(1)/%)
endef
$(foreach name,$(COMPARED) nolto,$(eval $(call fingerprint_steps,$(name))))

# All builds execute the same runs. After a difference, make test-all repeats the runs of each build.
determinism/foreign: private REQUIRE := libraft
determinism: $(SCENARIO_FOLDERS:%=determinism/%)
determinism/%: $(foreach name,$(COMPARED) nolto,fingerprints/$(name)/%)
	@$(STEP) diff --from-file $(^:%=$(STEP_LOGS)/%.txt) || \
		{ rm -f $(^:%=$(STEP_LOGS)/%.txt.passed); exit 1; }

baselines: $(COMMAND) ## rewrite the baselines of the shipped scenarios
	@$< run $(BASELINED) --quiet --save-baseline --out $(BUILD)/regressions

include tests/lint.mk
include protocols/external/external.mk

# These steps are short. They come last, so that no core is idle at the end.
ci-steps: lint-steps
release-steps: analyzer-steps

# ---- Long tests and measurements -----------------------------------------------------------------

asan: $(BUILD)/ordeal-asan ## build build/ordeal-asan, for plug-ins with sanitizers (needs clang-22)
$(BUILD)/ordeal-asan: $(BUILD)/san/ordeal
	@cp $< $@.new && mv $@.new $@

# The name under which this program starts selects its input format.
FUZZER := $(BUILD)/fuzzers/tests/fuzzers/target
$(FUZZER): LIBS += -fsanitize=fuzzer
$(FUZZER): $(patsubst %,$(BUILD)/fuzzers/tests/fuzzers/%.o,scenario history database tape mutants)
fuzzers: $(FUZZER) ## build the libFuzzer targets in build/fuzzers/
	@for name in scenario history database $(TAPES); do ln -f $< $(BUILD)/fuzzers/$$name; done

zoo: $(BUILD)/ordeal ## measure how soon each planted bug is detected; results in out/zoo/
	@mkdir -p out/zoo
	@$< zoo --csv out/zoo/zoo.csv --markdown out/zoo/zoo.md --out out/zoo

# Suites that call other libraries are left out, because those libraries are not instrumented.
MSAN := arena queue choice distribution effects guard statics library network wire links disk \
	disk_stores disk_faults disk_twin process world snapshot trace workload faults \
	fault_processes fault_disks fault_cuts fault_targets fault_heal budget apps single raft \
	raft_disk pace abd synod multipaxos multipaxos_leases \
	multipaxos_voters counter judges elections logs commits applied ballots ledgers settled \
	linearizability judge transactions

msan: $(MSAN:%=msan/%) ## run the simulator and protocol suites under MemorySanitizer

# See tests/mutants/README.md. The coverage build shows which lines the runs reach.
SAMPLE ?= 100
SEED   ?= 1
LIMIT  ?= 20
JOBS   ?= $(shell nproc)
MODE   ?= new
TABLE  ?= out/mutants/seed-$(SEED).csv
mutants: $(BUILD)/gcc/ordeal $(BUILD)/gcc/tests/mutants/list ## fuzz mutants of the protocols; PROTOCOL=raft
	@$(MAKE) -s $(BUILD)/ordeal-coverage COVERAGE_BASE=gcc
	@python3 -B tests/mutants/main.py --protocol='$(PROTOCOL)' --at='$(AT)' --sample='$(SAMPLE)' \
		--seed='$(SEED)' --limit='$(LIMIT)' --jobs='$(JOBS)' --mode='$(MODE)' \
		--table='$(TABLE)' --variant=$(BUILD)/gcc --coverage=$(BUILD)/ordeal-coverage \
		--compile='gcc $(LANGUAGE) -O2' --libraries='$(LIBS) $(LDLIBS)' \
		$(gcc_OBJECTS) $(BUILD)/gcc/$(MAIN:.c=.o)

fleet: $(BUILD)/ordeal ## test the manual's Slurm recipe on this machine
	@$(STEP) env ORDEAL="$(abspath $<)" tests/fleet.sh

include tests/soak.mk
include tests/bench/bench.mk

.PHONY: ceph-stale-read mysql-stale-read
.PHONY: test-adapters test-deps all-deps test test-all retest steps ci-steps release-steps canary zoo-off \
	regressions third-party $(SCENARIO_STEPS) manual determinism \
	baselines asan fuzzers zoo crash-ids \
	msan mutants fleet browser server-scenarios zookeeper-watches real-disks \
	hosts hosts/container hosts/no-ptrace hosts/arm
