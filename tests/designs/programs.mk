# The plug-ins of the suite `designs`. tests/tests.mk includes this file.

DESIGNS_DIR := $(BUILD)/programs/designs
DESIGNS     := $(patsubst %,$(DESIGNS_DIR)/%.so,raft twopc store paxos synod ondemand)
DESIGNS_CC  := cc -I. -fPIC -Denv_observe=design_observe
FIXTURES    += $(DESIGNS)

# All code but the files with a protocol's table, which the suite compiles again for each subset.
$(DESIGNS_DIR)/parts.a: $(wildcard tests/designs/common/*.[ch]) tests/designs/declare.h sim/ordeal.h \
		$(filter-out %/table.c,$(wildcard tests/designs/raft/*.[ch])) \
		$(wildcard protocols/common/work.[ch] protocols/common/manager.[ch])
	@mkdir -p $(@D) && rm -f $@ $(foreach file,$(filter %.c,$^), \
		&& $(DESIGNS_CC) -c -o $(@D)/$(notdir $(file)).o $(file) \
		&& ar rcs $@ $(@D)/$(notdir $(file)).o)

$(DESIGNS_DIR)/raft.so: tests/designs/raft/table.c
$(DESIGNS_DIR)/twopc.so: tests/designs/twopc/twopc.c
$(DESIGNS_DIR)/store.so: tests/designs/store/store.c
$(DESIGNS_DIR)/paxos.so: tests/designs/paxos/paxos.c
$(DESIGNS_DIR)/synod.so $(DESIGNS_DIR)/ondemand.so: tests/designs/synod/synod.c
$(DESIGNS): $(DESIGNS_DIR)/parts.a
	@$(DESIGNS_CC) $(if $(filter ondemand.so,$(@F)),-DON_DEMAND) -shared -o $@ $(filter %.c,$^) $<
