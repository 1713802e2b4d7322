# The open-ended checks of make soak. tests/tests.mk includes this file; see soak.sh.

FOR ?= 20m
soak: ## run the open-ended checks for a time, such as FOR=20m, from where they last ended
	@tests/soak.sh --check '$(FOR)'
	@$(refuse_selection)
	@$(MAKE) all-deps && $(MAKE) soak-programs TESTED=release
	@$(call begin_steps)
	@MAKE='$(MAKE) -o $(BUILD)/units.mk' tests/times.sh $@ $(BUILD) \
		tests/soak.sh '$(FOR)' $(BUILD)/soak; \
	status=$$?; tests/summary.sh $(BUILD) $$status; exit $$status

# Several makes run the steps at once, so they must find nothing to build.
soak-programs: $(BUILD)/ordeal fuzzers $(FIXTURES) test-adapters $(BUILD)/release/tests/soak \
	$(BUILD)/release/tests/agreement $(COMPARED:%=$(BUILD)/%/tests/fingerprints) \
	$(foreach name,release san msan,$(addprefix $(BUILD)/$(name)/,unit ordeal)) \
	$(foreach name,release san,$(addprefix $(BUILD)/$(name)/,sql-client objects.txt))

# The percentage of the largest samples that one round runs.
SOAK_SCALE := 5
SEEDED_SUITES = $(filter-out real_disks, \
		$(call suites_in,$(shell grep -lE 'samples_seed|sequences_check' $(TESTS))))
IN_PROCESS_SUITES = $(filter-out $(call suites_in,$(STARTERS)) real_disks,$(SUITES))
SOAKED_SCENARIOS := $(patsubst %.yaml,soak/%,$(CORRECT) $(BEYOND) $(ZOO))
CORRECT_FOLDERS  := $(sort $(patsubst scenarios/%/,%,$(dir $(CORRECT))))
FUZZER_STEPS     := $(addprefix soak/fuzzer.,scenario history database $(TAPES))
SEARCH_STEPS     := $(addprefix soak/search.,swarm loaded zoo worlds mixed killed)
SURVIVAL_STEPS   := soak/survival.plugins soak/survival.raftkv
SOAK_STEPS       := soak/agreement soak/canary $(SOAKED_SCENARIOS) $(FUZZER_STEPS) $(SEARCH_STEPS) \
		    $(SURVIVAL_STEPS) $(CORRECT_FOLDERS:%=soak/determinism.%)

# Prints the steps of a round, each as arguments of make. soak.sh adds the seed.
soak-steps:
	@printf '%s LEVEL=all TEST_SCALE=$(SOAK_SCALE)\n' $(SEEDED_SUITES:%=release/%)
	@echo release-in-process LEVEL=full EVERY_TEST=1
	@printf '%s LEVEL=full EVERY_TEST=1 ASAN_OPTIONS=detect_leaks=1\n' \
		$(addprefix san/,$(filter-out real_disks,$(SUITES)))
	@printf '%s\n' msan $(SOAK_STEPS)

# The other levels run these suites with little optimization.
release-in-process: $(if $(filter release-in-process,$(MAKECMDGOALS)),$(IN_PROCESS_SUITES:%=release/%))

$(SOAK_STEPS): private STEP_TIMEOUT := 14400

# The history checker agrees with a reference implementation.
soak/agreement: $(BUILD)/release/tests/agreement
	@$(STEP) $< 1000000 '' $(TEST_SEED)

# Each planted bug is detected within its stated number of runs.
soak/canary: $(BUILD)/ordeal
	@$(STEP) $< zoo --canary --streams 30

# A correct system passes 1,000 seeds of its scenario. Those with a nemesis share CHAOS runs.
CHAOS ?= 100000
$(SOAKED_SCENARIOS): soak/%: $(BUILD)/release/tests/soak
	@$(STEP) $< $(if $(filter $*.yaml,$(CHAOTIC)),--chaos $$(($(CHAOS) / $(words $(CHAOTIC))))) $*.yaml

# Together, those runs reach each coverage point, and each fault of the declared fault models.
soak-last:
	@$(STEP) tests/soak_coverage.sh $(SOAKED_SCENARIOS:%=$(STEP_LOGS)/%.txt)

# libFuzzer finds no crash in a file reader, and no violation in a protocol.
$(FUZZER_STEPS): private FUZZER_ARGUMENTS = -runs=8000 $(wildcard tests/data/corpora/*)
soak/fuzzer.scenario: private FUZZER_ARGUMENTS = -runs=100000 tests/data/scenarios
soak/fuzzer.history: private FUZZER_ARGUMENTS = -runs=100000 tests/data/histories
soak/fuzzer.database: private FUZZER_ARGUMENTS = -runs=100000
$(FUZZER_STEPS): soak/fuzzer.%: fuzzers
	@rm -rf $(BUILD)/$@ && mkdir -p $(BUILD)/$@
	@ASAN_OPTIONS=detect_leaks=1 $(STEP) $(BUILD)/fuzzers/$* -verbosity=0 -max_len=12000 -timeout=20 \
		$(TEST_SEED:%=-seed=%) -artifact_prefix=$(BUILD)/fuzzers/ $(BUILD)/$@ $(FUZZER_ARGUMENTS)

# Three builds execute the same runs, about 10,000 in all folders.
SOAK_SEEDS = $(shell expr 10000 / $(words $(CORRECT)) + 1)
$(CORRECT_FOLDERS:%=soak/determinism.%): soak/determinism.%: $(COMPARED:%=$(BUILD)/%/tests/fingerprints)
	@$(STEP) sh -c 'for program in $^; do $$program --seeds $(SOAK_SEEDS) "$$@" >$$program.$*.txt || \
		{ cat $$program.$*.txt; exit 1; }; done; diff --from-file $(^:=.$*.txt)' \
		sh $(filter scenarios/$*/%,$(CORRECT))

$(SEARCH_STEPS): soak/search.%: $(BUILD)/ordeal
	@$(STEP) tests/searches.sh $< $*

soak/survival.raftkv: private REQUIRE := raftkv
$(SURVIVAL_STEPS): soak/survival.%: $(BUILD)/ordeal
	@BENCH_SLOWNESS=$$(tests/bench/reference.sh $< /dev/null reference) \
		$(STEP) tests/bench/survival/survival.py $< $*

.PHONY: soak soak-programs soak-steps soak-last release-in-process $(SOAK_STEPS)
