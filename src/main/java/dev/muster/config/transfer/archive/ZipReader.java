package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;
import org.apache.commons.compress.archivers.zip.ZipFile;
import org.apache.commons.compress.utils.SeekableInMemoryByteChannel;

/**
 * Unpacks a zip archive in memory, using its central directory. A streaming reader is not enough:
 * local headers lack sizes if the archive was written to a pipe, and an archive truncated between
 * two entries looks valid.
 *
 * <p>Declared sizes are not trusted. Each allocation counts towards the limit on unpacked bytes,
 * and the compressed sizes may not add up to more than the archive, which rejects overlapping
 * entries.
 */
final class ZipReader {
  private final ZipFile zip;
  private long compressedBytesLeft;
  private long unpackedBytesLeft = TransferLimits.CONTENTS_BYTES_MAX;

  private ZipReader(ZipFile zip, int archiveBytes) {
    this.zip = zip;
    this.compressedBytesLeft = archiveBytes;
  }

  static boolean isZip(byte[] bytes) {
    return bytes.length >= ZipDirectory.END_BYTES
        && bytes[0] == 'P'
        && bytes[1] == 'K'
        && (bytes[2] == 3 || bytes[2] == 5);
  }

  /**
   * Unpacks an archive.
   *
   * @throws TransferException if any part of it is unreadable
   */
  static Archive read(byte[] bytes) {
    if (!isZip(bytes)) {
      throw new TransferException("The file is not a zip archive.");
    }
    try (var channel = new SeekableInMemoryByteChannel(bytes)) {
      int end = ZipDirectory.check(bytes);
      String comment = utf8("its comment", ByteBuffer.wrap(bytes).position(end));
      // Without the comment, the library cannot mistake a part of it for the end record.
      var builder = ZipFile.builder().setSeekableByteChannel(channel.truncate(end));
      try (ZipFile zip = builder.setIgnoreLocalFileHeader(true).get()) {
        return new ZipReader(zip, end).unpack(comment);
      }
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw damaged("its directory cannot be read");
    }
  }

  private Archive unpack(String comment) {
    Map<String, byte[]> files = new LinkedHashMap<>();
    List<String> links = new ArrayList<>();
    for (ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
      String name =
          utf8("a file name", ByteBuffer.wrap(entry.getRawName()))
              .replace('\\', '/')
              .replaceFirst("^(?:\\./)++(?=.)", "");
      if (entry.isUnixSymlink()) { // A link's content is only a path on the source machine.
        links.add(name);
      } else if (!name.endsWith("/") && files.put(name, content(name, entry)) != null) {
        throw new TransferException(name, "The archive has this file twice.");
      }
    }
    return new Archive(files, links, comment);
  }

  private byte[] content(String name, ZipArchiveEntry entry) {
    if (entry.getGeneralPurposeBit().usesEncryption()) {
      throw new TransferException(name, "The file is encrypted and cannot be imported.");
    }
    int method = entry.getMethod();
    if (method != ZipArchiveEntry.STORED && method != ZipArchiveEntry.DEFLATED) {
      throw new TransferException(
          name, "Unsupported compression method " + method + ". Use deflate.");
    }
    unpackedBytesLeft -= entry.getSize();
    if (unpackedBytesLeft < 0) {
      throw new TransferException(
          "The archive's files have more than "
              + TransferLimits.CONTENTS_BYTES_MAX
              + " bytes in total.");
    }
    compressedBytesLeft -= entry.getCompressedSize();
    if (compressedBytesLeft < 0) {
      throw damaged(name + " has an invalid offset");
    }
    byte[] content = new byte[(int) entry.getSize()];
    // ZipFile.getInputStream refers to the optional libraries for XZ and Zstandard. They are
    // absent, so a call to it would fail the build of the native executable.
    try (InputStream raw = zip.getRawInputStream(entry)) {
      if (!fill(content, entry, raw)) {
        throw damaged(name + " has the wrong size or checksum");
      }
      return content;
    } catch (IOException outsideOfData) {
      throw damaged(name + " has an invalid offset");
    }
  }

  /** Reads an entry, and returns whether it has exactly the declared size and checksum. */
  private static boolean fill(byte[] content, ZipArchiveEntry entry, InputStream raw) {
    Inflater inflater = new Inflater(true);
    try {
      InputStream in =
          entry.getMethod() == ZipArchiveEntry.STORED
              ? raw
              : new InflaterInputStream(raw, inflater);
      boolean isComplete = in.readNBytes(content, 0, content.length) == content.length;
      CRC32 checksum = new CRC32();
      checksum.update(content);
      return isComplete && in.read() == -1 && checksum.getValue() == entry.getCrc();
    } catch (IOException unreadable) {
      return false;
    } finally {
      inflater.end();
    }
  }

  private static String utf8(String description, ByteBuffer bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    } catch (CharacterCodingException malformed) {
      throw damaged(description + " is not UTF-8");
    }
  }

  static TransferException damaged(String detail) {
    return new TransferException("The archive is damaged: " + detail + ".");
  }
}
