package dev.muster.store.raft.nativeimage;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import java.io.File;
import java.nio.channels.FileChannel;
import org.jgroups.raft.util.pmem.PmemUtilWrapper;
import org.jspecify.annotations.Nullable;

/** Removes persistent memory support, which only jgroups-raft's own log uses. */
@TargetClass(PmemUtilWrapper.class)
final class PmemUtilWrapperSubstitution {
  private PmemUtilWrapperSubstitution() {}

  @Substitute
  public static @Nullable FileChannel pmemChannelFor(
      File file, int length, boolean create, boolean readSharedMetadata) {
    return null; // The caller falls back on an ordinary file.
  }
}
