package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import org.apache.commons.compress.archivers.zip.UnicodePathExtraField;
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

  /** Each entry is unpacked once, however many charsets are tried for the names. */
  private final IdentityHashMap<ZipArchiveEntry, byte[]> contents = new IdentityHashMap<>();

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
   * @param charset that of file names which are not UTF-8; see {@link ZipNames}
   * @throws TransferException if any part of it is unreadable
   */
  static Archive read(byte[] bytes, Charset charset) {
    if (!isZip(bytes)) {
      throw new TransferException("The file is not a zip archive.");
    }
    try (var channel = new SeekableInMemoryByteChannel(bytes)) {
      int end = ZipDirectory.check(bytes);
      String comment = new String(bytes, end, bytes.length - end, StandardCharsets.UTF_8);
      // Without the comment, the library cannot mistake a part of it for the end record.
      var builder = ZipFile.builder().setSeekableByteChannel(channel.truncate(end));
      try (ZipFile zip = builder.setIgnoreLocalFileHeader(true).get()) {
        var reader = new ZipReader(zip, end);
        return ZipNames.decode(names -> reader.unpack(comment, names), charset);
      }
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
      throw damaged("its directory cannot be read");
    }
  }

  /** Returns the archive, or empty if a name is not valid in the charset. */
  private Optional<Archive> unpack(String comment, Charset charset) {
    Map<String, byte[]> files = new LinkedHashMap<>();
    List<String> links = new ArrayList<>();
    for (ZipArchiveEntry entry : Collections.list(zip.getEntries())) {
      String name;
      try {
        name = name(entry, charset).replace('\\', '/').replaceFirst("^(?:\\./)++(?=.)", "");
      } catch (CharacterCodingException otherCharset) {
        return Optional.empty();
      }
      if (entry.isUnixSymlink()) { // A link's content is only a path on the source machine.
        links.add(name);
      } else if (!name.endsWith("/")) {
        byte[] content = contents.computeIfAbsent(entry, first -> content(name, entry));
        if (files.put(name, content) != null) {
          throw new TransferException(name, "The archive has this file twice.");
        }
      }
    }
    return Optional.of(new Archive(files, links, comment));
  }

  /** Decodes a name. An entry may declare it to be UTF-8, or repeat it in UTF-8 as WinRAR does. */
  private static String name(ZipArchiveEntry entry, Charset undeclared)
      throws CharacterCodingException {
    byte[] name = entry.getRawName();
    boolean isUtf8 = entry.getGeneralPurposeBit().usesUTF8ForNames();
    if (entry.getExtraField(UnicodePathExtraField.UPATH_ID) instanceof UnicodePathExtraField path
        && path.getNameCRC32() == checksum(name)) {
      name = path.getUnicodeName();
      isUtf8 = true;
    }
    Charset charset = isUtf8 ? StandardCharsets.UTF_8 : undeclared;
    return charset.newDecoder().decode(ByteBuffer.wrap(name)).toString();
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
      return isComplete && in.read() == -1 && checksum(content) == entry.getCrc();
    } catch (IOException unreadable) {
      return false;
    } finally {
      inflater.end();
    }
  }

  private static long checksum(byte[] bytes) {
    CRC32 checksum = new CRC32();
    checksum.update(bytes);
    return checksum.getValue();
  }

  static TransferException damaged(String detail) {
    return new TransferException("The archive is damaged: " + detail + ".");
  }
}
