# Builds, installs and demonstrates Ordeal. tests/tests.mk has the tests. `make help` lists the
# targets. CC, CFLAGS, CPPFLAGS, LDFLAGS, LDLIBS, PREFIX and DESTDIR have their usual meanings.
# `make LTO=` turns off link-time optimization.

# One job more than there are CPUs, because some jobs wait. `make -jN` overrides this.
ifeq ($(MAKELEVEL),0)
MAKEFLAGS += -j$(shell expr $$(nproc) + 1)
endif
MAKEFLAGS += --no-print-directory --no-builtin-rules

BUILD      ?= build
PREFIX     ?= /usr/local
CFLAGS     ?= -O3
PKG_CONFIG ?= pkg-config
VERSION    := $(shell sed -n 's/.*ORDEAL_RELEASE "\(.*\)"/\1/p' sim/base/version.h)
COMMA      := ,

# Ordeal needs GCC 16 or clang 22. If cc is older, the package gcc-16 provides the compiler.
ifeq ($(origin CC),default)
CC := $(if $(shell CC=cc sim/packaging/dependencies.sh probe compiler),gcc-16,cc)
endif

# libdw is optional, and is loaded at run time. It finds the source lines of thread stalls.
LIBDW       := $(shell $(PKG_CONFIG) --exists libdw 2>/dev/null && echo libdw)
MODULES     := yaml-0.1 jansson sqlite3 zlib libisal libxxhash $(LIBDW)
# Without XXH_FORCE_MEMORY_ACCESS, xxHash reads its input in a way that breaks strict aliasing.
LANGUAGE    := -std=c23 -D_GNU_SOURCE -DXXH_FORCE_MEMORY_ACCESS=0 -I. $(LIBDW:%=-DHAVE_LIBDW) \
	       $(shell $(PKG_CONFIG) --cflags $(MODULES) 2>/dev/null)
WARNINGS    := -Wall -Wextra -Wconversion -Wshadow -pedantic
# xxHash is used as a header only.
THIRD_LIBS  := $(shell $(PKG_CONFIG) --libs $(filter-out libxxhash libdw,$(MODULES)) 2>/dev/null || \
		 echo -lyaml -ljansson -lsqlite3 -lz -lisal)
LIBS        := $(THIRD_LIBS) -lm -ldl -Wl,--dynamic-list=sim/plugin/exports.list
# Some toolchains have iconv in a separate library.
LIBS        += $(if $(filter /%,$(shell $(CC) -print-file-name=libiconv.so 2>/dev/null)),-liconv)
# The in-process supervisor needs these as static libraries. Without them, servers run under ptrace.
IMAGE_LIBS  := $(shell $(PKG_CONFIG) --static --libs jansson zlib 2>/dev/null || echo -ljansson -lz) -lm
# Replaces each -lNAME in $(1) by its static library, if the compiler has one.
static       = $(foreach flag,$(1),$(or $(and $(filter -l%,$(flag)), \
		 $(filter /%,$(shell $(CC) -print-file-name=$(flag:-l%=lib%.a)))),$(flag)))
DIST_LIBS    = $(call static,$(THIRD_LIBS)) -Wl,-rpath,'$$ORIGIN/../lib/ordeal'

MAIN      := sim/cli/main.c
IMAGE_MAIN := sim/supervisor/image_main.c
SWITCH    := sim/supervisor/carrier/switch.c
SOURCES   := $(sort $(wildcard sim/*/*.c sim/*/*/*.c sim/cli/commands/*/*.c protocols/*.c protocols/*/*.c))
SQL_CLIENT := $(filter sim/sql/%,$(SOURCES))
SQL_SHARED := sim/base/text_buffer.c sim/base/memory.c
SOURCES   := $(filter-out protocols/foreign/% sim/cli/template/% $(IMAGE_MAIN) $(SQL_CLIENT),$(SOURCES))
HEADERS   := $(sort $(wildcard sim/*.h sim/*/*.h sim/*/*/*.h sim/cli/commands/*/*.h protocols/*.h protocols/*/*.h))
SCRIPTS   := $(sort $(wildcard reports/*.gp)) sim/results/report/cluster.sh
MANUAL    := $(sort $(wildcard sim/docs/*.md sim/docs/reference/*.md))
SCENARIOS := $(sort $(wildcard scenarios/*/*.yaml))
GENERATED := plots.c digest.c viewer.c sql_client.c
# Directories of sim/ that gain little from LTO. Most run before or after a simulation. The
# supervisor is linked twice, and LTO would also generate its code twice.
COLD      := base calibrate cli code histories plugin regression results scenario search server_config \
	     supervisor tables transactions
# The modules that the in-process supervisor may use: see sim/modules.tsv.
IMAGE_SOURCES := sql_client.c $(foreach module,base code maelstrom server_config supervisor \
		 workload/catalog world/core,$(filter sim/$(module)/%,$(SOURCES)))

all: $(BUILD)/ordeal ## build the fully optimized command, build/ordeal

# ---- Building ------------------------------------------------------------------------------------

# Reports the first file that the variant $(1) compiles in each folder. $(2) is the file.
folder_of = $(if $(filter sim/%,$(1)),sim/$(word 2,$(subst /, ,$(1))),$(firstword $(subst /, ,$(1))))
FOLDERS  := $(sort $(foreach file,$(SOURCES),$(call folder_of,$(file))))
progress  = $(foreach folder,$(filter-out $($(1)_STARTED), \
		$(call folder_of,$(filter-out $(MAIN) $(IMAGE_MAIN),$(2)))), \
	$(eval $(1)_STARTED += $(folder))$(info $(1): compiling $(folder)$(shell printf '%s\n' $(FOLDERS) | \
		awk '$$0 == "$(folder)" { print " (" NR " of $(words $(FOLDERS)))" }')))

# These variants compile several files of a folder as one unit, which saves reading their headers
# again. The others compile each file alone, and so find missing includes and shadowed names.
UNIT_VARIANTS := release nolto pgo
# The sources and units that the variant $(1) compiles for the sources $(2), and their objects.
units_of   = $(if $(filter $(UNIT_VARIANTS),$(1)), \
		$(sort $(foreach file,$(2),$(or $(UNIT_OF_$(file)),$(file)))),$(2))
objects_of = $(patsubst %.c,$(BUILD)/$(1)/%.o,$(call units_of,$(1),$(2)))
include $(BUILD)/units.mk
# The static supervisor must leave out the rest of a unit, which may need other libraries.
SECTIONS := -ffunction-sections -fdata-sections

# A build variant in $(BUILD)/NAME. $(1): name; $(2): compiler; $(3): flags; $(4): linker flags.
# FILE_FLAGS adjusts the flags of some objects.
define variant
$(1)_OBJECTS := $$(call objects_of,$(1),$$(filter-out $(MAIN),$(SOURCES)) $(GENERATED))
$(1)_COMPILE  = $(2) $$(LANGUAGE) $$(WARNINGS) $(3) $$(FILE_FLAGS)
$(1)_LINK     = $(2) $$(WARNINGS) $(3) $(4) -o $$@ $$(filter %.o,$$^) $$(LIBS) $$(LDLIBS)

$(BUILD)/$(1)/%.o: %.c | $(BUILD)/configured
	@mkdir -p $$(@D) $$(call progress,$(1),$$<)
	@$$($(1)_COMPILE) -MMD -MP -c -o $$@ $$<
$(BUILD)/$(1)/%.unit.o: $(BUILD)/units/%.unit.c | $(BUILD)/configured
	@mkdir -p $$(@D) $$(call progress,$(1),$$*)
	@sim/packaging/unit.sh $$< $$@ $$($(1)_COMPILE) $$(SECTIONS)
$(GENERATED:%.c=$(BUILD)/$(1)/%.o): $(BUILD)/$(1)/%.o: $(BUILD)/%.c
	@mkdir -p $$(@D)
	@$$($(1)_COMPILE) -c -o $$@ $$<
$(BUILD)/$(1)/image.o: $(BUILD)/$(1)/$(IMAGE_MAIN:.c=.o) sim/packaging/image.sh \
		$$(call objects_of,$(1),$(IMAGE_SOURCES))
	@CC='$(2)' LINK_FLAGS='$(3) $(4)' LIBRARIES='$$(IMAGE_LIBS)' \
		sim/packaging/image.sh $$@ $$(filter %.o,$$^)
$(BUILD)/$(1)/$(IMAGE_MAIN:.c=.o) $(BUILD)/$(1)/$(SWITCH:.c=.o): FILE_FLAGS = -fno-lto
$(BUILD)/$(1)/sql-client: $(SQL_CLIENT:%.c=$(BUILD)/$(1)/%.o) $(SQL_SHARED:%.c=$(BUILD)/$(1)/%.o)
	@$$($(1)_LINK)
$(BUILD)/$(1)/ordeal-dist: private LIBS = $$(DIST_LIBS) $(filter-out $(THIRD_LIBS),$(LIBS))
$(BUILD)/$(1)/ordeal $(BUILD)/$(1)/ordeal-dist: $$($(1)_OBJECTS) $(BUILD)/$(1)/$(MAIN:.c=.o) \
		$(BUILD)/$(1)/image.o sim/plugin/exports.list
	@echo '$(1): linking'
	@$$($(1)_LINK)
.PRECIOUS: $(BUILD)/$(1)/%.o
-include $$(shell find $(BUILD)/$(1) -name '*.d' 2>/dev/null)
endef

# The first use of LTO runs the probe.
ifeq ($(origin LTO),undefined)
LTO = $(eval LTO := $$(shell sim/packaging/lto.sh $(CC) $(LDFLAGS)))$(LTO)
endif

$(eval $(call variant,release,$$(CC),$$(WERROR) $$(LTO) $$(CPPFLAGS) $$(CFLAGS),$$(LDFLAGS)))
$(foreach directory,$(COLD),$(BUILD)/release/sim/$(directory)/%.o): \
	FILE_FLAGS = -fno-lto $(if $(filter -O3,$(CFLAGS)),-O2)
# These only print, or write pages and the scripts of plots.
$(foreach directory,cli $(addprefix results/,html plots report sweep),$(BUILD)/release/sim/$(directory)/%.o): \
	FILE_FLAGS = -fno-lto $(if $(filter -O3,$(CFLAGS)),-O1)

# The variant of make demo and make test gives the same results, and builds quickly. It optimizes only
# the directories that save more time in the tests than they cost to compile.
HOT := protocols/apps protocols/common $(addprefix sim/,base check consistency transactions workload world)
$(eval $(call variant,nolto,$$(CC),$$(WERROR) $$(CPPFLAGS) $$(CFLAGS:-O3=-O0) -fno-lto,$$(LDFLAGS)))
$(foreach directory,$(HOT),$(BUILD)/nolto/$(directory)/%.o): FILE_FLAGS = $(if $(filter -O3,$(CFLAGS)),-O1)

# Both variants start over if the compiler or its flags change.
$(foreach name,release nolto,$(eval $($(name)_OBJECTS) \
	$(patsubst %.c,$(BUILD)/$(name)/%.o,$(MAIN) $(IMAGE_MAIN)): $(BUILD)/$(name).flags))
$(BUILD)/release.flags $(BUILD)/nolto.flags: $(BUILD)/%.flags: FORCE | $(BUILD)/configured
	@set -- $(CC) $(CPPFLAGS) $(CFLAGS) $(LDFLAGS) $(LIBDW) $(if $(filter release,$*),$(LTO)); \
		echo "$$@" | cmp -s - $@ || { echo "$$@" > $@; echo "building Ordeal $(VERSION) with $(CC)"; }

$(BUILD)/configured:
	@$(DEPENDENCIES) check build
	@mkdir -p $(@D) && touch $@

# The scripts for gnuplot and for bug reports are compiled into the command.
$(BUILD)/plots.c: $(SCRIPTS) reports/embed.awk | $(BUILD)/configured
	@awk -f reports/embed.awk $(SCRIPTS) > $@

# So is the trace viewer, with parts of d3. The timestamp of d3.state changes if d3 is installed.
D3 ?= /usr/share/nodejs
$(BUILD)/d3.state: FORCE | $(BUILD)/configured
	@echo $(wildcard $(D3)/d3-*/dist/*.min.js) | cmp -s - $@ || \
		echo $(wildcard $(D3)/d3-*/dist/*.min.js) > $@
$(BUILD)/viewer.c: $(wildcard reports/viewer/*.*) $(BUILD)/d3.state
	@reports/viewer/embed.sh $(D3) > $@

# So is the program of the client types `postgres` and `mysql`. It runs under the supervisor, where
# the runtimes of sanitizers and profilers cannot. Every build links it as `make dist` needs it,
# so that all builds give the same runs.
$(BUILD)/sql-client: $(SQL_CLIENT) $(SQL_SHARED) sim/sql/driver.h Makefile | $(BUILD)/configured
	@$(CC) $(LANGUAGE) $(WARNINGS) $(WERROR) $(CPPFLAGS) -s -o $@ $(filter %.c,$^) \
		$(filter-out -fsanitize% --coverage -fprofile%,$(CFLAGS) $(LDFLAGS)) \
		$(call static,$(shell $(PKG_CONFIG) --libs jansson 2>/dev/null || echo -ljansson)) -ldl
$(BUILD)/sql_client.c: $(BUILD)/sql-client
	@printf '%s\n' '#include "sim/supervisor/clients/sql.h"' 'const unsigned char sql_program[] = {' \
		'#embed "sql-client"' '}; const size_t sql_program_size = sizeof(sql_program);' > $@

# The build ID is a digest of the sources. It does not depend on the compiler or on git.
# The list changes if a source is removed, which must also cause a new link.
$(BUILD)/sources.txt: FORCE | $(BUILD)/configured
	@echo $(SOURCES) | cmp -s - $@ || echo $(SOURCES) > $@
$(BUILD)/digest.c: $(SOURCES) $(IMAGE_MAIN) $(SQL_CLIENT) $(HEADERS) $(SCRIPTS) $(BUILD)/sources.txt
	@printf '#include "sim/results/io/digest.h"\nconst char build_digest[] = "%s";\n' \
		$$(sha256sum $(filter-out %.txt,$^) | sha256sum | cut -c 1-16) > $@

# A copy of one variant's command. Renaming replaces the file even while it runs.
COPIED := release
$(BUILD)/ordeal: $(BUILD)/$(COPIED)/ordeal FORCE
	@cmp -s $< $@ || { cp $< $@.new && mv $@.new $@; }

# ---- Profile-guided build ------------------------------------------------------------------------

# pgo.sh builds this variant twice, with different PROFILE flags. Cold objects need no profile.
$(eval $(call variant,pgo,$$(CC),$$(WERROR) $$(PROFILE) $$(CPPFLAGS) $$(CFLAGS),$$(LDFLAGS)))
COLD_OBJECTS := $(filter $(foreach directory,$(COLD),$(BUILD)/release/sim/$(directory)/%), \
		$(release_OBJECTS))
$(BUILD)/pgo/program: $(COLD_OBJECTS) $(BUILD)/release/$(MAIN:.c=.o) $(PROFILE_HOOKS) \
		$(BUILD)/release/image.o \
		$(filter-out $(COLD_OBJECTS:$(BUILD)/release/%=$(BUILD)/pgo/%),$(pgo_OBJECTS))
	@$(pgo_LINK) $(PROFILE_LINK)

PGO = CC='$(CC)' LDFLAGS='$(LDFLAGS)' LTO='$(LTO)' sim/packaging/pgo.sh
$(BUILD)/ordeal-pgo: $(COLD_OBJECTS) $(BUILD)/release/image.o \
		$(GENERATED:%=$(BUILD)/%) sim/packaging/pgo.sh
	@MAKE='$(MAKE)' $(PGO) build $(BUILD)/pgo
	@cp $(BUILD)/pgo/program $@.new && mv $@.new $@

pgo: ## build a faster command with profile-guided optimization, build/ordeal-pgo
	@$(PGO) check
	@$(MAKE) $(BUILD)/ordeal-pgo

# ---- Dependencies --------------------------------------------------------------------------------

DEPENDENCIES = CC='$(CC)' CPPFLAGS='$(CPPFLAGS)' PKG_CONFIG='$(PKG_CONFIG)' \
	       sim/packaging/dependencies.sh

deps: ## install what make, plots and the viewer need (Debian and Ubuntu; elsewhere, list it)
	@$(DEPENDENCIES) install build plots viewer libdw

servers: ## install the programs of scenarios/servers, without starting a service
	@$(DEPENDENCIES) install etcd-server redis zookeeper postgres galera raftkv
	@$(MAKE) $(BUILD)/servers/raftkv

# ---- Third-party libraries as plug-ins -----------------------------------------------------------

include protocols/foreign/foreign.mk
ADAPTERS := $(patsubst protocols/%/,$(BUILD)/%.so,$(wildcard protocols/foreign/*/))
$(ADAPTERS): private CFLAGS := -O2 -g -Wall -Wextra

$(BUILD)/foreign/libraft.so: private LDLIBS := -l:libraft.a
$(BUILD)/foreign/libraft.so: $(wildcard protocols/foreign/libraft/*.[ch])

adapters: $(ADAPTERS)
foreign: ## build the command and the libraft plug-in, build/foreign/libraft.so
	@$(DEPENDENCIES) install build foreign
	@$(MAKE) all adapters

# ---- Code coverage of the built-in protocols -----------------------------------------------------

# Only the protocols are compiled again. The rest comes from the variant COVERAGE_BASE.
COVERAGE_BASE ?= release
COVERAGE_RUNS ?= 20000
PROBES = -fsanitize-coverage=trace-pc$(if $(findstring clang,$(shell $(CC) --version)),$(COMMA)no-prune)
$(eval $(call variant,coverage,$$(CC),$$(CPPFLAGS) -g -O0 $$(PROBES)))
PROBED := $(filter-out protocols/registry.c,$(filter protocols/%,$(SOURCES)))

$(BUILD)/ordeal-coverage: $(PROBED:%.c=$(BUILD)/coverage/%.o) sim/plugin/exports.list \
		$(call objects_of,$(COVERAGE_BASE),$(filter-out $(PROBED),$(SOURCES)) $(GENERATED))
	@$($(COVERAGE_BASE)_LINK)

coverage: $(BUILD)/ordeal-coverage ## fuzz the built-in protocols, and write out/coverage.info
	@$< fuzz --runs $(COVERAGE_RUNS) --found out/found --lcov out/coverage.info

# ---- Demo and manual -----------------------------------------------------------------------------

# A second make starts after the installation, so that it finds the new libraries.
demo: deps ## run Raft, Paxos and commit protocols under faults, and plot the results
	@$(MAKE) -s all COPIED=nolto
	@reports/demo.sh $(BUILD)/ordeal out/demo

examples: deps ## build four annotated runs for the trace viewer in out/examples/
	@$(MAKE) -s all COPIED=nolto
	@reports/viewer/examples.sh $(BUILD)/ordeal out/examples

figures: deps ## repeat published experiments and compare the results; plots in out/figures/
	@$(MAKE) -s all
	@reports/figures.sh $(BUILD)/ordeal out/figures

docs: $(BUILD)/nolto/ordeal ## refresh the generated tables of the manual
	@sim/docs/generate.sh $< $(MANUAL)

# ---- Installing ----------------------------------------------------------------------------------

INSTALLER = VERSION=$(VERSION) sim/packaging/install.sh
PROGRAM   = $(BUILD)/ordeal

install: $(PROGRAM) ## install under PREFIX (default /usr/local); DESTDIR stages the files
	@$(INSTALLER) install '$(DESTDIR)' '$(PREFIX)' $<

uninstall: ## remove the files that make install created
	@$(INSTALLER) uninstall '$(DESTDIR)' '$(PREFIX)'

deb: ## build a Debian package of the profile-guided command in build/
	@$(DEPENDENCIES) install build viewer libdw deb
	@program=$(BUILD)/ordeal-pgo; \
	$(PGO) check || { program=$(BUILD)/ordeal; echo "packaging the default build instead"; }; \
	$(MAKE) $$program && VERSION=$(VERSION) sim/packaging/deb.sh $$program $(BUILD)

$(BUILD)/%/ordeal.tar.gz: $(BUILD)/%/ordeal-dist FORCE
	@VERSION=$(VERSION) sim/packaging/dist.sh $@ $< $(BUILD)/sql-client

ARCHIVE = $(BUILD)/ordeal-$(VERSION)-linux-$(shell uname -m).tar.gz
dist: ## build a relocatable archive that needs only glibc, in build/
	@$(DEPENDENCIES) install build viewer libdw
	@$(MAKE) $(BUILD)/release/ordeal.tar.gz
	@mv $(BUILD)/release/ordeal.tar.gz $(ARCHIVE) && echo "built $(ARCHIVE)"

include tests/tests.mk

# A folder's timestamp changes if a file is removed. The files in `alone` have flags or users of
# their own.
UNIT_SOURCES := $(SOURCES) $(TESTS)
$(BUILD)/units.mk: $(UNIT_SOURCES) $(HEADERS) $(wildcard tests/*.h tests/*/*.h) \
		$(sort $(dir $(UNIT_SOURCES))) sim/packaging/units.awk
	@mkdir -p $(addprefix $(BUILD)/units/,$(sort $(dir $(UNIT_SOURCES))))
	@LC_ALL=C awk -v build='$(BUILD)' -v alone='$(MAIN) $(SWITCH) $(SQL_SHARED) $(SHARED) tests/main.c' \
		-f sim/packaging/units.awk $(UNIT_SOURCES) > $@

clean: ## remove build/ and out/
	rm -rf $(BUILD) out

help: ## list the targets
	@grep -hE '^[a-z-]+:.*##' $(MAKEFILE_LIST) | sed -E 's/:.*## /\t/' | \
		awk -F '\t' '{printf "  make %-12s %s\n", $$1, $$2}'

.DELETE_ON_ERROR:
.PHONY: all pgo deps servers adapters foreign coverage demo examples figures docs install uninstall \
	deb dist clean help FORCE
