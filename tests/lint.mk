# Formatters and linters. tests/tests.mk includes this file.

# Files in tests/lint-exempt.txt predate the linters, or are frozen samples of a release.
LINTED := $(or $(ONLY),$(filter-out $(file < tests/lint-exempt.txt), \
	  $(shell find sim protocols reports tests -name '*.[ch]' -o -name '*.sh' -o -name '*.py')) \
	  viewer go rust java)

# The static analyzer explores at most 15,000 nodes of a function, except in make test-all. It takes
# half of clang-tidy's time, so .ci/run turns it off with ANALYZER=.
ANALYZER   := yes
NODE_LIMIT := -Xclang -analyzer-config -Xclang max-nodes=15000
TIDY_FLAGS := $(if $(ANALYZER),,--checks="-clang-analyzer-*") -- -xc $(LANGUAGE) \
	      $(call by_level,$(NODE_LIMIT),$(NODE_LIMIT),)

format-check: ## check only the formatting of new files, which takes seconds
	@echo $(filter %.c %.h,$(LINTED)) | xargs -r -n 50 -P $$(nproc) clang-format --dry-run -Werror
	@echo $(filter %.py,$(LINTED)) | xargs -r $(FLAKE8)
	@$(GOFMT)
	@$(DEBIAN_RUST) rustfmt --check --edition 2021 $(filter %.rs,$(RUST_SOURCES))

lint: ## run the linters for all languages on new files; ONLY='FILE...'
	@$(DEPENDENCIES) install build lint
	@$(MAKE) -k lint-steps
lint-steps: $(LINTED:%=lint/%)

# A file is checked again only if it, one of its headers or a setting is newer than its stamp.
STAMPS        := $(BUILD)/lint
LINTERS       := clang-format clang-tidy shellcheck flake8 mypy eslint tsc go rustfmt cargo-clippy \
		 javac checkstyle
LINT_SETTINGS := $(STAMPS)/settings tests/lint.mk protocols/external/external.mk
$(STAMPS)/settings: FORCE
	@mkdir -p $(@D)
	@{ echo $(TIDY_FLAGS); for tool in $(LINTERS); do \
		ls -lL "$$(command -v $$tool)"; done; } > $@.new 2>&1; \
		cmp -s $@.new $@ || cp $@.new $@
.PRECIOUS: $(STAMPS)/%.ok $(STAMPS)/%.js.ok $(STAMPS)/%.sh.ok $(STAMPS)/%.py.ok
-include $(shell find $(STAMPS) -name '*.d' 2>/dev/null)

# Runs the linter command $(1), and writes the stamp if it passes. The stamp replaces STEP_RESUME.
LINT_STEP = $(@:$(STAMPS)/%.ok=lint/%)
linter    = mkdir -p $(@D) && \
	    STEP_RESUME= $(call step,$(LINT_STEP),$(BUILD)/steps/$(LINT_STEP).txt) $(1) && touch $@

# An unchanged file still counts as passed.
lint/%: $(STAMPS)/%.ok FORCE
	@test -e $(BUILD)/steps/$@.txt.count || $(STEP) echo unchanged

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
$(STAMPS)/%.ok: % .clang-format .clang-tidy tests/.clang-tidy $(LINT_SETTINGS)
	@$(call linter,sh -c 'clang-format --dry-run -Werror $< && \
		clang-tidy --quiet --header-filter= $< $(TIDY_FLAGS) && \
		$(CC) -xc $(LANGUAGE) -MM -MP -MT $@ -MF $(@:.ok=.d) $<')

tidy: ## run clang-format and clang-tidy on all C sources, including the exempt ones
	@$(MAKE) lint ONLY='$(filter-out tests/main.c,$(SOURCES) $(TESTS) $(PROGRAMS) $(BENCH))'

.PHONY: format-check lint lint-steps tidy
