package dev.muster.gitsource.git;

import dev.muster.config.transfer.TransferLimits;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The files of one folder in a commit, within {@link TransferLimits}. Paths are relative to the
 * folder.
 *
 * @param files content by path, including the files that symbolic links lead to
 * @param links the files that were reached through a symbolic link
 * @param unreadable why a path has no content, as in "is a submodule"
 * @param excluded the files that the source leaves out
 */
public record Checkout(
    Commit commit,
    Map<String, byte[]> files,
    Map<String, Link> links,
    Map<String, String> unreadable,
    Set<String> excluded) {

  /**
   * Where the content of a linked file is from.
   *
   * @param target null if it is outside the folder
   * @param hasOtherMetadata whether another folder's metadata file may mark the target as a secret
   */
  public record Link(@Nullable String target, boolean hasOtherMetadata) {}
}
