/*
 * An ordeal that is built with sanitizers (`make asan`) takes plug-ins that are, too. Whatever they
 * find ends its process, there and then, with their own report; the run is done again, and its
 * protocol has crashed there (sim/cli/campaign.c).
 */
#include "sim/gnu.h"

/* UBSan's runtime asks for its defaults here; nobody else does. */
const char *__ubsan_default_options(void);
const char *__ubsan_default_options(void)
{
	return "halt_on_error=1:print_stacktrace=1";
}
