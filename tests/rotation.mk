# The dear tests that .ci/run does not run every time. tests/tests.mk includes this file.
#
# They form four parts, and ROTATION=0 to 3 selects one. Without ROTATION, all of them run.

ifneq ($(filter-out 0 1 2 3,$(ROTATION))$(word 2,$(ROTATION)),)
$(error ROTATION is '$(ROTATION)'; accepted: 0, 1, 2, 3)
endif

# Deals the words $(1) to the parts in turn, and returns those of the selected part.
selected = $(if $(ROTATION),$(shell printf '%s\n' $(1) | awk 'NR % 4 == $(ROTATION)'),$(1))

# These steps do not run outside their part.
ROTATED_STEPS := hosts/container hosts/no-ptrace library-rust library-go \
		 sdk-install-go sdk-install-python sdk-install-java sdk-install-rust library-python
ROTATED_STEPS += mit-lab-old mit-lab-new
ROTATED_STEPS += asyncio-template asyncio-repeats asyncio-failures
ROTATED_STEPS += blocking-api
ci-steps: $(call selected,$(ROTATED_STEPS))
all-steps: $(ROTATED_STEPS)

# A suite is dear if its full level adds this many CPU seconds in costs.tsv. Outside its part, it runs
# at the quick level. That applies under the sanitizers, and in `nolto` if the suite starts commands.
# The tests of compatibility always run in full in `nolto`, and so does the oracle earned_invariants.
DEAR_SECONDS := 3
ifneq ($(ROTATION),)
DEAR_SUITES := $(shell sort -rn -k 3 tests/costs.tsv | awk '$$3 - $$2 >= $(DEAR_SECONDS) { print $$1 }')
DEAR_STARTERS := $(filter $(call suites_in,$(filter-out tests/compat/% %earned_invariants.c,$(STARTERS))), \
		 $(DEAR_SUITES))
# Returns the words of $(1) that belong to the other parts.
resting = $(filter-out $(call selected,$(1)),$(1))
$(addprefix nolto/,$(call resting,$(DEAR_STARTERS))) \
$(addprefix san/,$(call resting,$(filter-out $(DEAR_STARTERS),$(DEAR_SUITES)))): \
	private override LEVEL := quick
endif
