# The systems that the self-tests run. tests/tests.mk includes this file.

DEFECTS  := selftest/defects
FIXTURES += $(addprefix $(BUILD)/programs/$(DEFECTS)/,program plugin.so)
$(BUILD)/programs/$(DEFECTS)/program: $(addprefix tests/$(DEFECTS)/,program.c store.c store.h defect.h)
	@mkdir -p $(@D) && cc -I. -o $@ $(filter %.c,$^) -ljansson
$(BUILD)/programs/$(DEFECTS)/plugin.so: $(addprefix tests/$(DEFECTS)/,plugin.c defect.h) sim/ordeal.h
	@mkdir -p $(@D) && cc -I. -shared -fPIC -o $@ $<

AWKWARD  := selftest/awkward
FIXTURES += $(addprefix $(BUILD)/programs/$(AWKWARD)/,program plugin.so blocking.so)
$(BUILD)/programs/$(AWKWARD)/program: $(addprefix tests/$(AWKWARD)/,program.c replica.c replica.h) \
		tests/$(DEFECTS)/defect.h
	@mkdir -p $(@D) && cc -D_GNU_SOURCE -I. -o $@ $(filter %.c,$^) -ljansson
$(addprefix $(BUILD)/programs/$(AWKWARD)/,plugin.so blocking.so): \
		$(addprefix tests/$(AWKWARD)/,plugin.c replica.c replica.h) tests/$(DEFECTS)/defect.h sim/ordeal.h
	@mkdir -p $(@D) && cc -I. $(if $(filter blocking.so,$(@F)),-DBLOCKS=1) -shared -fPIC -o $@ $(filter %.c,$^)
