package dev.muster.file;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * The next content of a file, in a private file beside it. It gets the file's name only once it is
 * complete and durable, so a failure leaves the file as it was. Closing deletes content that has
 * not been renamed.
 */
public final class StagedFile implements Closeable {
  private final Path file;
  private final Path staged;

  /** Creates the empty file {@code NAME.NUMBER.tmp}. Fails if the directory is not writable. */
  public StagedFile(Path file) throws IOException {
    this(file, ".tmp");
  }

  public StagedFile(Path file, String suffix) throws IOException {
    this.file = file;
    staged = Platform.createPrivateSibling(file, suffix);
  }

  /** Returns the staged file, for a caller that streams the content and syncs it. */
  public Path path() {
    return staged;
  }

  /** Writes the whole content, and syncs it. */
  public void write(byte[] content) throws IOException {
    Files.write(staged, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
  }

  /** Creates the file, or replaces it atomically. */
  public void replace() throws IOException {
    rename(StandardCopyOption.ATOMIC_MOVE);
  }

  /** Creates the file. Fails if it exists. */
  public void create() throws IOException {
    rename();
  }

  private void rename(CopyOption... options) throws IOException {
    Files.move(staged, file, options);
    Platform.syncDirectory(Objects.requireNonNull(staged.getParent()));
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(staged);
  }
}
