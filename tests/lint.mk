# Formatters and linters. tests/tests.mk includes this file.

# Files in tests/lint-exempt.txt predate the linters, or are frozen samples of a release.
LINTED := $(or $(ONLY),$(filter-out $(file < tests/lint-exempt.txt), \
	  $(shell find sim protocols reports tests -name '*.[ch]' -o -name '*.sh' -o -name '*.py')) \
	  viewer go rust java)

LINTED_C := $(filter %.c %.h,$(LINTED))

# clang-tidy checks the units of sim/packaging/units.awk, and each source that is in none. It checks
# a header through its includers; edits.h has none. Its check of redundant preprocessor conditions
# does not apply to units.
C_SOURCES  := $(shell find sim protocols tests -name '*.c' ! -path 'tests/compat/samples/*') \
	      $(filter tests/compat/samples/%.c,$(LINTED)) tests/bench/survival/edits.h
LINT_UNITS := $(addprefix lint/units/,$(sort $(foreach file,$(C_SOURCES),$(or $(UNIT_OF_$(file)),$(file)))))

# The static analyzer needs each file alone, and is slow. So it gets only the files that differ from
# the last release in more than their includes. Without that commit, it gets all files.
RELEASED := 022f676d
ANALYZED  = $(filter $(shell git cat-file -e $(RELEASED) 2>/dev/null && \
	    git diff -I '^.include ' --no-prefix $(RELEASED) | sed -n 's/^+++ //p' && \
	    git ls-files --others --exclude-standard || echo %),$(LINTED_C))

# It explores at most 15,000 nodes of a function, except in make test-all. ANALYZER= turns it off.
ANALYZER   := yes
NODE_LIMIT := -Xclang -analyzer-config -Xclang max-nodes=15000
TIDY_FLAGS := $(if $(ANALYZER),,--checks="-clang-analyzer-*") -- -xc $(LANGUAGE) \
	      $(call by_level,$(NODE_LIMIT),$(NODE_LIMIT),)

format-check: ## check only the formatting of new files, which takes seconds
	@echo $(LINTED_C) | xargs -r -n 50 -P $$(nproc) clang-format --dry-run -Werror
	@echo $(filter %.py,$(LINTED)) | xargs -r $(FLAKE8)
	@$(GOFMT)
	@$(DEBIAN_RUST) rustfmt --check --edition 2021 $(filter %.rs,$(RUST_SOURCES))

lint: ## run the linters for all languages on new files; ONLY='FILE...'
	@$(DEPENDENCIES) install build lint
	@$(MAKE) -k $(if $(ONLY),$(ONLY:%=lint/%),format-check lint-steps $(if $(ANALYZER),analyzer-steps))
lint-steps: $(addprefix lint/,$(filter-out %.c %.h,$(LINTED))) $(LINT_UNITS)
analyzer-steps: $(if $(filter analyzer-steps release-steps,$(MAKECMDGOALS)),$(ANALYZED:%=lint/%))

# A file is checked again only if it, one of its headers or a setting is newer than its stamp.
STAMPS        := $(BUILD)/lint
LINTERS       := clang-format clang-tidy-22 shellcheck flake8 mypy eslint tsc go rustfmt cargo-clippy \
		 javac checkstyle
LINT_SETTINGS := $(STAMPS)/settings tests/lint.mk protocols/external/external.mk
$(STAMPS)/settings: FORCE
	@mkdir -p $(@D)
	@{ echo $(LANGUAGE); for tool in $(LINTERS); do \
		ls -lL "$$(command -v $$tool)"; done; } > $@.new 2>&1; \
		cmp -s $@.new $@ || cp $@.new $@
$(STAMPS)/analyzer-settings: FORCE
	@mkdir -p $(@D)
	@echo $(TIDY_FLAGS) | cmp -s - $@ || echo $(TIDY_FLAGS) > $@
.PRECIOUS: $(STAMPS)/%.ok $(STAMPS)/units/%.ok $(STAMPS)/%.js.ok $(STAMPS)/%.sh.ok $(STAMPS)/%.py.ok
-include $(shell find $(STAMPS) -name '*.d' 2>/dev/null)

# Runs the linter command $(1), and writes the stamp if it passes. The stamp replaces STEP_RESUME.
LINT_STEP = $(@:$(STAMPS)/%.ok=lint/%)
linter    = mkdir -p $(@D) && \
	    STEP_RESUME= $(call step,$(LINT_STEP),$(STEP_LOGS)/$(LINT_STEP).txt) $(1) && touch $@

# An unchanged file still counts as passed.
lint/%: $(STAMPS)/%.ok FORCE
	@test -e $(STEP_LOGS)/$@.txt.count || $(STEP) echo unchanged

# Only Debian's own build of Node.js finds eslint's modules without NODE_PATH.
ESLINT       := env NODE_PATH=/usr/share/nodejs eslint --format unix
VIEWER_FILES := $(wildcard $(foreach directory,reports/viewer tests/viewer, \
		$(addprefix $(directory)/,. *.js *.ts *.json .eslintrc.json)))
$(STAMPS)/viewer.ok: $(VIEWER_FILES) $(LINT_SETTINGS)
	@$(call linter,sh -c '$(ESLINT) reports/viewer tests/viewer && tsc --checkJs -p reports/viewer')
$(STAMPS)/%.js.ok: %.js $(VIEWER_FILES) $(LINT_SETTINGS)
	@$(call linter,$(ESLINT) $<)
$(STAMPS)/%.sh.ok: %.sh $(LINT_SETTINGS)
	@$(call linter,shellcheck $<)
UNIT_SETTINGS := .clang-tidy tests/lint-exempt.txt tests/lint_unit.sh $(LINT_SETTINGS)
LINT_UNIT      = $(call linter,tests/lint_unit.sh tests/lint-exempt.txt $< $@ $(LANGUAGE) -I$(BUILD))
$(STAMPS)/units/%.ok: $(BUILD)/units/% $(UNIT_SETTINGS) | $(BUILD)/suites.h
	@$(LINT_UNIT)
$(STAMPS)/units/%.ok: % $(UNIT_SETTINGS) | $(BUILD)/suites.h
	@$(LINT_UNIT)
$(STAMPS)/%.ok: % .clang-format .clang-tidy tests/.clang-tidy $(LINT_SETTINGS) $(STAMPS)/analyzer-settings
	@$(call linter,sh -c 'clang-format --dry-run -Werror $< && \
		clang-tidy-22 --quiet --header-filter= $< $(TIDY_FLAGS) && \
		$(CC) -xc $(LANGUAGE) -MM -MP -MT $@ -MF $(@:.ok=.d) $<')

tidy: ## run clang-format and clang-tidy on all C sources, including the exempt ones
	@$(MAKE) lint ONLY='$(filter-out tests/main.c,$(SOURCES) $(TESTS) $(PROGRAMS) $(BENCH))'

.PHONY: format-check lint lint-steps analyzer-steps tidy
