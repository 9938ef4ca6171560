package dev.muster.gitsource.git;

import dev.muster.outbound.ChunkedBytes;
import java.io.IOException;
import java.io.InputStream;
import org.eclipse.jgit.internal.storage.dfs.DfsInserter;
import org.eclipse.jgit.internal.storage.dfs.DfsPackParser;
import org.eclipse.jgit.internal.storage.dfs.DfsRepositoryDescription;
import org.eclipse.jgit.internal.storage.dfs.InMemoryRepository;
import org.eclipse.jgit.lib.AnyObjectId;
import org.eclipse.jgit.lib.ObjectInserter;
import org.eclipse.jgit.transport.PackedObjectInfo;

/** Holds one fetched pack in memory. It stops at a pack that would unpack beyond the limits. */
final class MemoryRepository extends InMemoryRepository {
  private final GitLimits limits;
  private final FetchBudget budget;

  MemoryRepository(GitLimits limits, FetchBudget budget) {
    super(new DfsRepositoryDescription("source"));
    this.limits = limits;
    this.budget = budget;
  }

  @Override
  public ObjectInserter newObjectInserter() {
    return new DfsInserter(getObjectDatabase()) {
      @Override
      public DfsPackParser newPackParser(InputStream pack) throws IOException {
        // The download ends first, so that a slow server does not hold the permit.
        var compressed = ChunkedBytes.readFrom(pack);
        budget.beginUnpacking();
        return new BoundedParser(this, compressed);
      }
    };
  }

  private final class BoundedParser extends DfsPackParser {
    /** The memory of an object in the parser's index. */
    private static final int INDEX_ENTRY_BYTES = 128;

    private long unpackedBytes;
    private long largestBytes;
    private long chargedObjectBytes;
    private boolean hasDeltas;

    BoundedParser(DfsInserter inserter, InputStream pack) {
      super(getObjectDatabase(), inserter, pack);
      setMaxObjectSizeLimit(GitLimits.OBJECT_BYTES_MAX);
    }

    @Override
    protected void onPackHeader(long objects) throws IOException {
      if (objects > limits.objects()) {
        throw tooLarge(limits.objects() + " files and folders");
      }
      budget.reserve(objects * INDEX_ENTRY_BYTES);
      super.onPackHeader(objects);
    }

    @Override
    protected void onBeginWholeObject(long position, int type, long size) throws IOException {
      count(size);
      super.onBeginWholeObject(position, type, size);
    }

    @Override
    protected void onBeginOfsDelta(long position, long base, long size) throws IOException {
      hasDeltas = true;
      count(size);
      super.onBeginOfsDelta(position, base, size);
    }

    @Override
    protected void onBeginRefDelta(long position, AnyObjectId base, long size) throws IOException {
      hasDeltas = true;
      count(size);
      super.onBeginRefDelta(position, base, size);
    }

    /** Counts the result of a delta, whose size is not known in advance. */
    @Override
    protected void onInflatedObjectData(PackedObjectInfo object, int type, byte[] data)
        throws IOException {
      count(data.length);
    }

    private void count(long bytes) throws IOException {
      unpackedBytes += bytes;
      if (unpackedBytes > limits.unpackedBytes()) {
        throw tooLarge(limits.unpackedBytes() + " bytes");
      }
      // Whole files are streamed, but resolving a delta holds its base and its result.
      largestBytes = Math.max(largestBytes, bytes);
      if (hasDeltas) {
        budget.reserve(2 * largestBytes - chargedObjectBytes);
        chargedObjectBytes = 2 * largestBytes;
      }
    }

    private IOException tooLarge(String limit) {
      return new IOException("The repository is too large: a commit has more than " + limit + ".");
    }
  }
}
