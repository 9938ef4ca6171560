package dev.muster.boot.nativeimage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.graalvm.nativeimage.c.function.CFunction;
import org.jboss.logging.Logger;

/**
 * Returns the memory that only startup needs: its garbage, which an idle node would never collect,
 * and the pages of the executable that it has touched. Those that are needed again fault back in
 * from the page cache, and the kernel can reclaim the others first.
 */
public final class StartupPages {
  private static final int DELAY_SECONDS = 3;
  private static final int MADV_DONTNEED = 4;

  /** The address range, file and private size of a read-only mapping in {@code smaps}. */
  private static final Pattern READ_ONLY_MAPPING =
      Pattern.compile(
          "(?ms)^([0-9a-f]+)-([0-9a-f]+) r-.p \\S+ \\S+ \\S+ +([^\\n]*).*?^Anonymous: +(\\d+)");

  private StartupPages() {}

  /** Releases the pages once, shortly after this call. Does nothing except on Linux. */
  public static void releaseSoon() {
    if (System.getProperty("os.name").equals("Linux")) {
      CompletableFuture.delayedExecutor(DELAY_SECONDS, TimeUnit.SECONDS)
          .execute(StartupPages::release);
    }
  }

  private static void release() {
    System.gc();
    try {
      String executable = Files.readSymbolicLink(Path.of("/proc/self/exe")).toString();
      Matcher mapping = READ_ONLY_MAPPING.matcher(Files.readString(Path.of("/proc/self/smaps")));
      while (mapping.find()) {
        // Private pages hold relocations, which the file cannot restore.
        if (mapping.group(3).equals(executable) && mapping.group(4).equals("0")) {
          long start = Long.parseLong(mapping.group(1), 16);
          madvise(start, Long.parseLong(mapping.group(2), 16) - start, MADV_DONTNEED);
        }
      }
    } catch (IOException e) {
      Logger.getLogger("muster").debug("Cannot release the startup pages", e);
    }
  }

  @CFunction
  private static native int madvise(long address, long length, int advice);
}
