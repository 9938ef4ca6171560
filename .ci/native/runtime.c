/* Replaces GraalVM's C libraries, which are not on Maven Central. See docs/tutorial/installation.md. */
#define _GNU_SOURCE
#include <cpuid.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <semaphore.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include "amd64cpufeatures.h"
#include "svm_locale.h"

/* Called by every JVM function that this file does not implement. */
void absent(const char *name) {
  fprintf(stderr, "runtime.c has no %s. This is a gap in the build script, not a fault of the program.\n", name);
  abort();
}

/* The image expects statically linked JDK libraries, whose entry points include the library's name. */
static int load(const char *library, void *vm) {
  int (*entry)(void *, void *) = dlsym(dlopen(library, RTLD_LAZY | RTLD_NOLOAD), "JNI_OnLoad");
  if (entry) entry(vm, NULL);
  return 0x10008;
}
#define LIBRARY(name) int JNI_OnLoad_##name(void *vm, void *unused) { return load("lib" #name ".so", vm); }
LIBRARY(java) LIBRARY(net) LIBRARY(nio) LIBRARY(zip) LIBRARY(extnet) LIBRARY(jaas) LIBRARY(prefs)

/* Signals: a handler counts them, and a Java thread collects them. */
static sem_t raised;
static int pending[NSIG];
static void count(int signal) {
  int saved = errno;
  __sync_fetch_and_add(&pending[signal], 1);
  sem_post(&raised);
  errno = saved;
}
int cSunMiscSignal_open(void) { return sem_init(&raised, 0, 0); }
int cSunMiscSignal_close(void) { return 0; }
int cSunMiscSignal_awaitSemaphore(void) { return sem_wait(&raised) && errno != EINTR; }
int cSunMiscSignal_signalSemaphore(void) { return sem_post(&raised); }
int cSunMiscSignal_signalRangeCheck(int signal) { return signal > 0 && signal < NSIG; }
void *cSunMiscSignal_signalHandlerFunctionPointer(void) { return count; }
int cSunMiscSignal_checkPendingSignal(void) {
  for (int signal = 1; signal < NSIG; signal++)
    if (__atomic_load_n(&pending[signal], __ATOMIC_SEQ_CST)) return __sync_fetch_and_sub(&pending[signal], 1), signal;
  return -1;
}

/* The processor: x86-64-v3 and the instructions for cryptography. */
void determineCPUFeatures(CPUFeatures *has) {
  unsigned a = 0, b = 0, c = 0, d = 0;
  memset(has, 0, sizeof *has);
#define BIT(name, word, bit) has->f##name = word >> bit & 1;
  __get_cpuid(1, &a, &b, &c, &d);
  BIT(TSC, d, 4) BIT(CX8, d, 8) BIT(CMOV, d, 15) BIT(FLUSH, d, 19) BIT(MMX, d, 23) BIT(FXSR, d, 24) BIT(SSE, d, 25)
  BIT(SSE2, d, 26) BIT(SSE3, c, 0) BIT(CLMUL, c, 1) BIT(SSSE3, c, 9) BIT(FMA, c, 12) BIT(SSE4_1, c, 19)
  BIT(SSE4_2, c, 20) BIT(POPCNT, c, 23) BIT(AES, c, 25) BIT(AVX, c, 28) BIT(F16C, c, 29)
  __get_cpuid_count(7, 0, &a, &b, &c, &d);
  BIT(BMI1, b, 3) BIT(AVX2, b, 5) BIT(BMI2, b, 8) BIT(ERMS, b, 9) BIT(ADX, b, 19) BIT(SHA, b, 29)
  __get_cpuid(0x80000001, &a, &b, &c, &d);
  BIT(LZCNT, c, 5)
}
int checkCPUFeatures(const char *needed) { return 0; }
int checkCPUFeaturesOrExit(const char *needed, const char *message) { return 0; }

/* The environment: no container, en_US, and UTC unless TZ is set. */
static svm_locale_props_t locale = {"en", NULL, "US", NULL, "en", NULL, "US", NULL};
int svm_container_initialize(int version) { return 0; }
int svm_initialize_locale(void) { return SVM_LOCALE_INITIALIZATION_SUCCEEDED; }
svm_locale_props_t *svm_get_locale(void) { return &locale; }
char *SVM_FindJavaTZmd(const char *mappings, int length) { return strdup(getenv("TZ") ?: "UTC"); }
char **getEnviron(void) { return environ; }
int getThreadId(void) { return syscall(SYS_gettid); }
long getThreadUserTimeSlow(int thread) { return -1; }

/* Java cannot call functions with variable arguments. */
int openSII(const char *path, int flags, int mode) { return open(path, flags, mode); }
int openatISII(int folder, const char *path, int flags, int mode) { return openat(folder, path, flags, mode); }
void *mremapP(void *old, size_t from, size_t to, int flags, void *at) { return mremap(old, from, to, flags, at); }
int fprintfSD(FILE *file, const char *format, const char *text, int number) { return fprintf(file, format, text, number); }

/* The few services of a JVM that the JDK's libraries still use in an image. */
static long long nanos(clockid_t clock) {
  struct timespec now;
  clock_gettime(clock, &now);
  return now.tv_sec * 1000000000LL + now.tv_nsec;
}
void initialize(void) {}
long long JVM_NanoTime(void *env, void *type) { return nanos(CLOCK_MONOTONIC); }
long long JVM_CurrentTimeMillis(void *env, void *type) { return nanos(CLOCK_REALTIME) / 1000000; }
long long JVM_GetNanoTimeAdjustment(void *env, void *type, long long seconds) {
  long long now = nanos(CLOCK_REALTIME);
  return llabs(now / 1000000000 - seconds) >> 32 ? -1 : now - seconds * 1000000000;
}
int JVM_ActiveProcessorCount(void) {
  cpu_set_t allowed;
  return sched_getaffinity(0, sizeof allowed, &allowed) ? sysconf(_SC_NPROCESSORS_ONLN) : CPU_COUNT(&allowed);
}
int JVM_IsUseContainerSupport(void) { return 0; }
int JVM_IsContainerized(void) { return 0; }
void *JVM_FindLibraryEntry(void *library, const char *name) { return dlsym(library, name); }
char *JVM_NativePath(char *path) { return path; }
int JVM_RaiseSignal(int signal) { return !raise(signal); }
int JVM_FindSignal(const char *name) {
  for (int signal = 1; signal < NSIG; signal++)
    if (sigabbrev_np(signal) && !strcmp(sigabbrev_np(signal), name)) return signal;
  return -1;
}
void JVM_BeforeHalt(void) {}
void JVM_Halt(int status) { exit(status); }
int jio_vfprintf(FILE *file, const char *format, va_list values) { return vfprintf(file, format, values); }
int jio_vsnprintf(char *text, size_t size, const char *format, va_list values) {
  int length = vsnprintf(text, size, format, values);
  return (size_t) length < size ? length : -1;
}
