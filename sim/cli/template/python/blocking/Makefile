# make test    runs the scenario and tests/*.yaml, and fuzzes the protocol
# make test BUG=replicated-log.no-fsync    does the same with a planted bug, and fails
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
NODE       = --exec 'PYTHONHASHSEED=0 $(PYTHON) node.py' $(BUG:%=--bug %)

test: run fuzz

run:
	"$(ORDEAL)" run scenario.yaml $(wildcard tests/*.yaml) --require-own-code \
		$(KNOWN) $(RUN_FLAGS) $(NODE)

fuzz:
	"$(ORDEAL)" fuzz --require-own-code --fail-on-saved $(KNOWN) --set run.strict=true \
		--runs $(FUZZ_RUNS) $(FUZZ_TIME:%=--for %) $(FUZZ_FLAGS) $(NODE)

lint:
	mypy --strict node.py
	flake8 --max-line-length 100 node.py

clean:
	rm -rf out __pycache__ .mypy_cache

.PHONY: test run fuzz lint clean
.NOTPARALLEL:
