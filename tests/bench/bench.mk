# The benchmarks. tests/tests.mk includes this file; see README.md.

$(BUILD)/maelstrom/store: tests/maelstrom/programs/store.c
	@mkdir -p $(@D) && $(CC) -O2 -D_GNU_SOURCE -o $@ $< -ljansson

INSTRUCTIONS = CC='$(CC)' FLAGS='$(strip $(CPPFLAGS) $(CFLAGS) $(if $(LTO),,-fno-lto))' \
	       tests/bench/instructions.sh

bench-update: $(BUILD)/ordeal ## record the instructions per event that make bench enforces
	@$(INSTRUCTIONS) update $<

bench: ## measure speed and memory; ONLY=TEXT selects benchmarks by name
	@$(DEPENDENCIES) install build plots viewer foreign bench browser etcd etcd-server zookeeper raftkv \
		libpython
	@$(MAKE) all adapters $(BUILD)/external/etcd $(BUILD)/maelstrom/store \
		$(BUILD)/release/tests/bench/main
	@export ORDEAL=$(BUILD)/ordeal; status=0; \
	$(BUILD)/release/tests/bench/main $(BUILD)/bench.tsv $(ONLY) || status=1; \
	$(INSTRUCTIONS) check $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	tests/bench/against_raft.sh $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	tests/bench/early_bugs.sh $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	tests/bench/hard_bugs.sh $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	tests/bench/languages.sh $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	tests/bench/races.sh $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	tests/bench/survival/survival.py $$ORDEAL $(BUILD)/bench.tsv $(ONLY) || status=1; \
	node tests/viewer/bench.js $(BUILD)/bench.tsv $(ONLY) || status=1; \
	case suites in *'$(ONLY)'*) $(MAKE) costs-check || status=1 ;; esac; \
	tests/searches.sh $(ONLY) && exit $$status

.PHONY: bench bench-update
