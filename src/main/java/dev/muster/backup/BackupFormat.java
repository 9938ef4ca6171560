package dev.muster.backup;

import dev.muster.store.codec.SnapshotCodec;
import dev.muster.store.codec.UnreadableException;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UTFDataFormatException;
import java.nio.charset.StandardCharsets;
import java.security.DigestInputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;

/**
 * Encodes backups: magic, format number, writer's version, creation time, namespace and prefix
 * (both empty for a whole cluster), a {@link SnapshotCodec snapshot}, and the SHA-256 of all that.
 * Every future format starts with the same three fields and ends with the same checksum.
 */
public final class BackupFormat {
  public static final String MEDIA_TYPE = "application/octet-stream";

  private static final byte[] MAGIC = "MUSTERBK".getBytes(StandardCharsets.US_ASCII);
  private static final int FORMAT = 1;
  private static final int CHECKSUM_BYTES = 32;
  private static final int BUFFER_BYTES = 64 << 10;

  private BackupFormat() {}

  /** Streams a backup in constant memory. Flushes the stream but does not close it. */
  public static void write(Backup backup, OutputStream target) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    var out =
        new DataOutputStream(
            new DigestOutputStream(new BufferedOutputStream(target, BUFFER_BYTES), digest));
    Backup.Part part = backup.part();
    out.write(MAGIC);
    out.writeByte(FORMAT);
    out.writeUTF(backup.version());
    out.writeLong(backup.createdAt().toEpochMilli());
    out.writeUTF(part == null ? "" : part.namespace());
    out.writeUTF(part == null ? "" : part.prefix());
    SnapshotCodec.write(backup.state(), out);
    out.write(digest.digest());
    out.flush();
  }

  /**
   * Reads a backup into memory, and verifies its structure and checksums.
   *
   * @throws InvalidBackupException if it is damaged or from a newer version
   */
  public static Backup read(InputStream source) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    var in = new DataInputStream(new DigestInputStream(source, digest));
    requireMagic(in);
    try {
      int format = in.readUnsignedByte();
      String version = in.readUTF();
      if (format != FORMAT) {
        throw new InvalidBackupException(
            "Backup format %d is not supported. Use Muster %s, which wrote it."
                .formatted(format, version));
      }
      Instant createdAt = Instant.ofEpochMilli(in.readLong());
      var part = new Backup.Part(in.readUTF(), in.readUTF());
      State state = SnapshotCodec.readEmbedded(in);
      requireChecksum(digest, source);
      return new Backup(version, createdAt, part.namespace().isEmpty() ? null : part, state);
    } catch (EOFException | UTFDataFormatException e) {
      throw new InvalidBackupException("The backup's header is damaged or truncated.", e);
    } catch (UnreadableException e) {
      throw new InvalidBackupException("The backup cannot be read: " + e.getMessage(), e);
    }
  }

  /** Verifies only the checksum, in constant memory. */
  static void verifyChecksum(InputStream source, long sizeBytes) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    var in = new DataInputStream(new DigestInputStream(source, digest));
    requireMagic(in);
    byte[] buffer = new byte[BUFFER_BYTES];
    for (long left = sizeBytes - MAGIC.length - CHECKSUM_BYTES; left > 0; left -= buffer.length) {
      in.readFully(buffer, 0, (int) Math.min(left, buffer.length));
    }
    requireChecksum(digest, source);
  }

  private static void requireMagic(InputStream in) throws IOException {
    if (!Arrays.equals(in.readNBytes(MAGIC.length), MAGIC)) {
      throw new InvalidBackupException("The file is not a Muster backup.");
    }
  }

  private static void requireChecksum(MessageDigest digest, InputStream rest) throws IOException {
    if (!Arrays.equals(digest.digest(), rest.readNBytes(CHECKSUM_BYTES)) || rest.read() != -1) {
      throw new InvalidBackupException("The backup is damaged or truncated: checksum mismatch.");
    }
  }
}
