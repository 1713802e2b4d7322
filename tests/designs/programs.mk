# The plug-ins of the suite `designs`. tests/tests.mk includes this file.

DESIGNS  := $(addprefix $(BUILD)/programs/designs/,raft.so twopc.so paxos.so)
FIXTURES += $(DESIGNS)
$(BUILD)/programs/designs/raft.so: $(wildcard tests/designs/raft/*.[ch])
$(BUILD)/programs/designs/paxos.so: tests/designs/paxos/paxos.c
$(BUILD)/programs/designs/twopc.so: tests/designs/twopc/twopc.c \
		$(wildcard protocols/common/work.[ch] protocols/common/manager.[ch])
$(DESIGNS): tests/designs/declare.h sim/ordeal.h
	@mkdir -p $(@D) && cc -I. -shared -fPIC -o $@ $(filter %.c,$^)
