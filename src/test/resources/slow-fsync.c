// A preloaded library that delays each sync by the milliseconds in the file $SLOW_FSYNC_FILE.
#include <stdio.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(void) {
  FILE *file = fopen(getenv("SLOW_FSYNC_FILE"), "r");
  unsigned millis;
  if (file != NULL) {
    if (fscanf(file, "%u", &millis) == 1) {
      usleep(millis * 1000);
    }
    fclose(file);
  }
}

int fsync(int fd) {
  delay();
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  delay();
  return syscall(SYS_fdatasync, fd);
}
