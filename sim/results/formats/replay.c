/* scenario.yaml: the scenario that repeats a run. */
#include <stdlib.h>

#include "sim/results/formats/writers.h"
#include "sim/run/written.h"
#include "sim/scenario/directory.h"

void replay_write(FILE *file, const struct finished *run)
{
	char *text = scenario_written(run->world, run->scenario, run->record->result.seed);

	scenario_text_save(file, text, NULL);
	free(text);
}
