/* The image: a static executable of the supervisor, which the build embeds in this program. */
#ifndef SIM_SUPERVISOR_CARRIER_IMAGE_H
#define SIM_SUPERVISOR_CARRIER_IMAGE_H

/* False if the build could not link an image. See sim/packaging/image.sh. */
bool image_available(void);
/* Returns at once unless this process has inherited a region. Otherwise, it loads the image into
 * the region and runs it in place of the caller. If the host does not allow that, it exits with the
 * reason in the mailbox. */
void image_enter(void);

#endif
