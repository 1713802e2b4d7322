# make test    runs the scenario and tests/*.yaml, and fuzzes the protocol
# make test BUG=replicated-log.no-fsync    does the same with a planted bug, and fails
# make test BASE=DIR    also tests upgrades from the previous version, whose project is in DIR
# make changes BASE=DIR    shows the first step and the metrics in which the two versions differ
# make coverage    fuzzes the protocol, and lists the lines that no run executed
# make lint    runs mypy and flake8

# ./ordeal is a link to the executable that created this project. Without it, PATH is searched.
ORDEAL    ?= $(if $(realpath ordeal),./ordeal,ordeal)
PYTHON    ?= python3
FUZZ_RUNS ?= 100
FUZZ_TIME ?=
# Fuzzing fails while a finding in found/ fails, unless known.txt lists it.
KNOWN      = $(addprefix --known ,$(wildcard known.txt))
BUG       :=
# Without PYTHONHASHSEED, the program must restart itself to set it.
PROGRAM    = PYTHONHASHSEED=0 $(PYTHON) node.py
BASE      :=
PREVIOUS   = cd \"$(BASE)\" && $$(make -sC '$(BASE)' --no-print-directory program)
VERSIONS   = --exec '$(PROGRAM)' $(if $(BASE),--base "$(PREVIOUS)")
NODE       = $(VERSIONS) $(BUG:%=--bug %)

test: run fuzz

run:
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(RUN_FLAGS) $(NODE)

fuzz:
	"$(ORDEAL)" fuzz --require-own-code $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(NODE)

changes:
	"$(ORDEAL)" compare scenario.yaml $(KNOWN) $(CHANGES_FLAGS) $(VERSIONS)

# A later version calls this target to build its base, and to learn that program's command.
program:
	@echo '$(PROGRAM)'

# Each process saves its data when it exits, so the nodes must not run inside Ordeal's workers.
COVERAGE = $(PYTHON) -m coverage
MEASURED = --omit="ordeal.py,ordeal_asyncio/*,*/site-packages/*,*/dist-packages/*"
coverage:
	@$(COVERAGE) --version >/dev/null || { echo 'make coverage needs coverage.py for $(PYTHON):' \
		'install python3-coverage (Debian), or run "$(PYTHON) -m pip install coverage"' >&2; exit 2; }
	rm -f .coverage .coverage.* coverage.info
	ORDEAL_LIBRARY=off "$(ORDEAL)" fuzz $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) \
		--exec 'PYTHONHASHSEED=0 $(COVERAGE) run -p $(MEASURED) node.py' $(BUG:%=--bug %); \
		status=$$?; $(COVERAGE) combine -q && $(COVERAGE) lcov -q -o coverage.info && \
		$(COVERAGE) report -m && echo 'Installed packages are not measured.' && exit $$status

lint:
	mypy --strict node.py
	flake8 --max-line-length 100 node.py

clean:
	rm -rf out __pycache__ .mypy_cache .coverage .coverage.* coverage.info

.PHONY: test run fuzz changes program coverage lint clean
.NOTPARALLEL:
