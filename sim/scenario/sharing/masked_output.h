/* The command's own output as a file for sharing, such as the summary of a CI job. */
#ifndef SIM_SCENARIO_SHARING_MASKED_OUTPUT_H
#define SIM_SCENARIO_SHARING_MASKED_OUTPUT_H

/* If ORDEAL_MASK_OUTPUT is not empty, passes each line of stdout and stderr through mask_text(). */
void masked_output_begin(void);

#endif
