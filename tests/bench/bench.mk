# The benchmarks. tests/tests.mk includes this file; see README.md.

$(BUILD)/maelstrom/store: tests/maelstrom/programs/store.c
	@mkdir -p $(@D) && $(CC) -O2 -D_GNU_SOURCE -o $@ $< -ljansson

INSTRUCTIONS = env CC='$(CC)' FLAGS='$(strip $(CPPFLAGS) $(CFLAGS) $(if $(LTO),,-fno-lto))' \
	       tests/bench/instructions.sh

bench-update: $(BUILD)/ordeal ## record the instructions per event that make bench enforces
	@$(INSTRUCTIONS) update $<

# Each line of the list is a step, such as bench/fuzz.rate.
BENCH_LIST  := tests/bench/steps.txt
BENCH_STEPS := $(addprefix bench/,$(shell grep '^[a-z]' $(BENCH_LIST)))
BENCH_MAIN  := $(BUILD)/release/tests/bench/main
BENCH_LOGS  := $(STEP_LOGS)/bench
SLOWNESS    := $(BENCH_LOGS)/slowness.txt
BENCH_WANTED = $(strip $(foreach name,$(BENCH_STEPS), \
		$(if $(if $(ONLY),$(findstring $(ONLY),$(name)),all),$(name))))

bench: ## measure speed and memory; ONLY=TEXT selects steps by name
	@$(if $(BENCH_WANTED),,$(error no step of $(BENCH_LIST) has '$(ONLY)' in its name))
	@$(DEPENDENCIES) install build plots viewer foreign bench browser etcd etcd-server zookeeper \
		libpython
	@$(MAKE) bench-programs
	@rm -rf $(BENCH_LOGS)
	@tests/times.sh $@ $(BENCH_LOGS) $(MAKE) -k $(BENCH_WANTED); tests/summary.sh $(BENCH_LOGS) $$?

bench-programs: $(BUILD)/ordeal adapters $(BUILD)/external/etcd $(BUILD)/maelstrom/store $(BENCH_MAIN)

# A measurement needs an idle machine.
ifneq ($(filter bench/%,$(MAKECMDGOALS)),)
.NOTPARALLEL:
endif

$(SLOWNESS): bench-programs
	@mkdir -p $(@D) && rm -f $(@D)/reference.tsv
	@tests/bench/reference.sh $(BUILD)/ordeal $(@D)/reference.tsv reference >$@

# The command of each step. It appends its results to the file RESULTS.
RESULTS      = $(BENCH_LOGS)/$*.tsv
bench_script = tests/bench/$(1).sh $(BUILD)/ordeal $(RESULTS) $*
BENCHMARK    = $(BENCH_MAIN) $(RESULTS) $*
bench/steps: private BENCHMARK = tests/bench/steps.sh $(BENCH_LIST) $$($(BENCH_MAIN) --list)
bench/instructions: private BENCHMARK = $(INSTRUCTIONS) check $(BUILD)/ordeal $(RESULTS)
bench/leaderless bench/fuzz_epaxos bench/fuzz_copy bench/fuzz_twopc bench/backlog: \
	private BENCHMARK = $(call bench_script,against_raft)
bench/worst: private BENCHMARK = $(call bench_script,worst)
bench/hard_bugs: private BENCHMARK = $(call bench_script,hard_bugs)
bench/hard_bugs.early: private BENCHMARK = $(call bench_script,early_bugs)
bench/languages.%: private BENCHMARK = $(call bench_script,languages)
bench/races.%: private BENCHMARK = $(call bench_script,races)
bench/viewer: private BENCHMARK = node tests/viewer/bench.js $(RESULTS)

# A benchmark measures the Python of the user's PATH, not the one that step.sh selects.
$(BENCH_STEPS): private STEP_TIMEOUT := 1800
$(BENCH_STEPS): bench/%: $(SLOWNESS)
	@: >$(RESULTS)
	@ORDEAL=$(BUILD)/ordeal BENCH_SLOWNESS=$$(cat $<) $(STEP) env PATH="$$PATH" $(BENCHMARK); \
	status=$$?; \
	cat $(BENCH_LOGS)/*.tsv >$(BUILD)/bench.tsv; \
	[ $$status = 0 ] && sed '/^SKIPPED: /d' $(BENCH_LOGS)/$*.txt

.PHONY: bench bench-programs bench-update $(BENCH_STEPS)
