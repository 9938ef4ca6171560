package dev.muster.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * The next content of a file, in a temporary file. It gets the file's name only once it is complete
 * and durable, so a failure leaves the file as it was. Closing deletes content that has not been
 * renamed.
 */
public final class StagedFile implements Closeable {
  private final Path file;
  private final Path staged;

  /** Produces a file's content, for example {@code download::transferTo}. */
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * Creates the empty private file {@code NAME.NUMBER.tmp}. Fails if the directory is not writable.
   */
  public StagedFile(Path file) throws IOException {
    this(file, ".tmp");
  }

  public StagedFile(Path file, String suffix) throws IOException {
    this(file, Platform.createPrivateSibling(file, suffix));
  }

  /** Takes over an empty file on the same file system. */
  public StagedFile(Path file, Path staged) {
    this.file = file;
    this.staged = staged;
  }

  /**
   * Creates or replaces a file that has a single writer. The content is staged as {@code NAME.new},
   * so that crashes leave at most one file behind.
   */
  public static void writeLine(Path file, String line) throws IOException {
    writeLine(file, Files.createFile(clearStagedName(file)), line);
  }

  private static void writeLine(Path file, Path empty, String line) throws IOException {
    try (var staged = new StagedFile(file, empty)) {
      staged.write((line + "\n").getBytes(UTF_8));
      staged.replace();
    }
  }

  /** Like {@link #writeLine(Path, String)}, but only this user can access the file. */
  public static void writePrivateLine(Path file, String line) throws IOException {
    Path empty = clearStagedName(file);
    Platform.createPrivateFile(empty);
    writeLine(file, empty, line);
  }

  private static Path clearStagedName(Path file) throws IOException {
    Path staged = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(staged);
    return staged;
  }

  /** Renames a file or directory atomically and durably. Replaces an existing file. */
  public static void rename(Path from, Path to) throws IOException {
    move(from, to, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Returns the temporary file. */
  public Path path() {
    return staged;
  }

  /** Writes the whole content, and syncs it. */
  public void write(byte[] content) throws IOException {
    write(out -> out.write(content));
  }

  /** Streams the whole content, and syncs it. */
  public void write(Content content) throws IOException {
    try (FileChannel channel = FileChannel.open(staged, StandardOpenOption.WRITE)) {
      content.writeTo(Channels.newOutputStream(channel));
      channel.force(true);
    }
  }

  /** Creates the file, or replaces it atomically. */
  public void replace() throws IOException {
    rename(staged, file);
  }

  /** Creates the file. Fails if it exists. */
  public void create() throws IOException {
    move(staged, file);
  }

  private static void move(Path from, Path to, CopyOption... options) throws IOException {
    Files.move(from, to, options);
    Platform.syncDirectory(Objects.requireNonNull(to.toAbsolutePath().getParent()));
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(staged);
  }
}
