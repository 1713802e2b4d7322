# The long tests. tests/tests.mk includes this file.

# Runs a libFuzzer target. $(1): name; $(2): number of inputs; $(3): initial corpus.
libfuzzer = new=$$(mktemp -d) && $(BUILD)/fuzzers/$(1) -runs=$(2) -max_len=12000 -timeout=20 \
	-artifact_prefix=$(BUILD)/fuzzers/ $$new $(3) >$(BUILD)/fuzzers/log.txt 2>&1 || \
	{ grep -v '^\#' $(BUILD)/fuzzers/log.txt; exit 1; }; rm -r $$new

CHAOS      ?= 100000
SOAK_SEEDS  = $(shell expr 10000 / $(words $(CORRECT)) + 1)
soak: msan $(BUILD)/ordeal $(BUILD)/release/tests/soak $(BUILD)/release/tests/agreement
soak: export ASAN_OPTIONS := detect_leaks=1
soak: fuzzers unit-san
soak: $(COMPARED:%=$(BUILD)/%/tests/fingerprints) ## run the long tests; CHAOS=runs with a nemesis
	@echo "== history checker against a reference implementation, 1,000,000 histories per model"
	@$(BUILD)/release/tests/agreement 1000000
	@echo "== 100,000 inputs for each file reader, with sanitizers"
	@$(call libfuzzer,scenario,100000,tests/data/scenarios)
	@$(call libfuzzer,history,100000,tests/data/histories)
	@$(call libfuzzer,database,100000)
	@for tape in $(TAPES); do $(call libfuzzer,$$tape,8000,tests/data/corpora/*); done
	@$(BUILD)/release/tests/soak $(filter-out $(CHAOTIC),$(CORRECT)) $(BEYOND) $(ZOO) \
		--chaos $(CHAOS) $(CHAOTIC)
	@$(BUILD)/ordeal zoo --canary --streams 30
	@echo "== determinism of $(words $(CORRECT)) scenarios, $(SOAK_SEEDS) seeds each, in three builds"
	@for v in $(COMPARED); do \
		printf '%s\n' $(CORRECT) | \
			xargs -P 2 -n 1 $(BUILD)/$$v/tests/fingerprints --seeds $(SOAK_SEEDS) \
			> $(BUILD)/soak-$$v.txt || { cat $(BUILD)/soak-$$v.txt; exit 1; }; \
		sort -k 2 -o $(BUILD)/soak-$$v.txt $(BUILD)/soak-$$v.txt; \
	done
	@diff --from-file $(COMPARED:%=$(BUILD)/soak-%.txt)
	@cat $(BUILD)/soak-gcc.txt
	@$(MAKE) soak-searches

# Each long search is a step, such as soak/search.worlds.
SEARCH_STEPS   := $(addprefix soak/search.,swarm loaded zoo worlds mixed killed)
SURVIVAL_STEPS := soak/survival.plugins soak/survival.raftkv
SOAK_LOGS      := $(BUILD)/steps/soak

soak-searches: $(BUILD)/ordeal ## run only the long searches of make soak
	@rm -rf $(SOAK_LOGS)
	@$(MAKE) -k $(SEARCH_STEPS) $(SURVIVAL_STEPS); tests/summary.sh $(SOAK_LOGS) $$?

# A search uses all cores.
ifneq ($(filter soak/%,$(MAKECMDGOALS)),)
.NOTPARALLEL:
endif

$(SEARCH_STEPS) $(SURVIVAL_STEPS): private STEP_TIMEOUT := 14400
$(SEARCH_STEPS): soak/search.%: $(BUILD)/ordeal
	@$(STEP) tests/searches.sh $< $* && cat $(BUILD)/steps/$@.txt

soak/survival.raftkv: private REQUIRE := raftkv
$(SURVIVAL_STEPS): soak/survival.%: $(BUILD)/ordeal
	@BENCH_SLOWNESS=$$(tests/bench/reference.sh $< /dev/null reference) \
		$(STEP) tests/bench/survival/survival.py $< $* && cat $(BUILD)/steps/$@.txt

.PHONY: soak soak-searches $(SEARCH_STEPS) $(SURVIVAL_STEPS)
