/* The semantic version of this release. The Makefile reads it for ordeal.pc and the package. */
#ifndef SIM_BASE_VERSION_H
#define SIM_BASE_VERSION_H

#define ORDEAL_RELEASE "2.0.0"

/* The version of the scenario format, which a file gives as `scenario: 1`. */
enum { SCENARIO_VERSION = 1 };

#endif
