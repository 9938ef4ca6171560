package dev.muster.config.transfer.archive;

import dev.muster.config.transfer.TransferException;
import dev.muster.config.transfer.TransferLimits;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Unpacks a zip archive in memory, using its central directory. A streaming reader is not enough:
 * local headers lack sizes if the archive was written to a pipe, and an archive truncated between
 * two entries looks valid. {@link java.util.zip.ZipFile} reads the directory too, but only from a
 * file.
 *
 * <p>Declared sizes are not trusted. Each allocation counts towards the limit on unpacked bytes,
 * and the compressed sizes may not add up to more than the archive, which rejects overlapping
 * entries.
 */
final class ZipReader {
  private static final int END_SIGNATURE = 0x06054B50;
  private static final int END_BYTES = 22;
  private static final int COMMENT_BYTES_MAX = 0xFFFF;
  private static final int ENTRY_SIGNATURE = 0x02014B50;
  private static final int ENTRY_BYTES = 46;
  private static final int LOCAL_HEADER_SIGNATURE = 0x04034B50;
  private static final int LOCAL_HEADER_BYTES = 30;
  private static final int STORED = 0;
  private static final int DEFLATED = 8;
  private static final int ENCRYPTED = 1;
  private static final int MADE_BY_UNIX = 3;
  private static final int UNIX_FILE_TYPE = 0170000;
  private static final int UNIX_LINK = 0120000;

  private final ByteBuffer zip;
  private final Map<String, byte[]> files = new LinkedHashMap<>();
  private final List<String> links = new ArrayList<>();
  private final Inflater inflater = new Inflater(true);

  /** The offset of the central directory. All file data must lie before it. */
  private int directoryOffset;

  private long compressedBytesLeft;
  private int unpackedBytesLeft = TransferLimits.CONTENTS_BYTES_MAX;

  private ZipReader(byte[] bytes) {
    zip = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
  }

  static boolean isZip(byte[] bytes) {
    return bytes.length >= END_BYTES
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
    ZipReader reader = new ZipReader(bytes);
    try {
      return reader.read();
    } catch (IndexOutOfBoundsException e) {
      throw damaged("an offset points past its end");
    } finally {
      reader.inflater.end();
    }
  }

  private Archive read() {
    int end = findEndRecord();
    int entries = unsigned16(end + 10);
    if (entries > TransferLimits.FILES_MAX) { // Also rejects ZIP64, which stores 65,535 here.
      throw new TransferException(
          "The archive has more than " + TransferLimits.FILES_MAX + " files.");
    }
    long begin = unsigned32(end + 16);
    long length = unsigned32(end + 12);
    if (begin + length > end) {
      throw damaged("its directory has an invalid offset");
    }
    directoryOffset = (int) begin;
    compressedBytesLeft = directoryOffset;
    int entry = directoryOffset;
    for (int i = 0; i < entries; i++) {
      entry = readEntry(entry);
    }
    if (entry != begin + length || (entries == 0 && directoryOffset > 0)) {
      throw damaged("its directory is incomplete");
    }
    String comment = utf8("its comment", end + END_BYTES, commentBytes(end));
    return new Archive(files, links, comment);
  }

  /**
   * Finds the end-of-central-directory record. The trailing comment may contain the same signature.
   */
  private int findEndRecord() {
    int last = zip.limit() - END_BYTES;
    for (int end = last; end >= Math.max(0, last - COMMENT_BYTES_MAX); end--) {
      if (zip.getInt(end) == END_SIGNATURE && end + END_BYTES + commentBytes(end) == zip.limit()) {
        return end;
      }
    }
    throw damaged("its end is missing");
  }

  private int commentBytes(int end) {
    return unsigned16(end + 20);
  }

  /** Reads a directory entry and returns the offset of the next one. */
  private int readEntry(int entry) {
    if (zip.getInt(entry) != ENTRY_SIGNATURE) {
      throw damaged("its directory cannot be read");
    }
    int nameBytes = unsigned16(entry + 28);
    String name =
        utf8("a file name", entry + ENTRY_BYTES, nameBytes)
            .replace('\\', '/')
            .replaceFirst("^(?:\\./)++(?=.)", "");
    if (isLink(entry)) {
      links.add(name);
    } else if (!name.endsWith("/") && files.put(name, content(name, entry)) != null) {
      throw new TransferException(name, "The archive has this file twice.");
    }
    return entry + ENTRY_BYTES + nameBytes + unsigned16(entry + 30) + unsigned16(entry + 32);
  }

  /** Detects a symbolic link, whose content is only a path on the source machine. */
  private boolean isLink(int entry) {
    int mode = zip.getInt(entry + 38) >>> 16;
    return zip.get(entry + 5) == MADE_BY_UNIX && (mode & UNIX_FILE_TYPE) == UNIX_LINK;
  }

  private byte[] content(String name, int entry) {
    int method = unsigned16(entry + 10);
    if ((unsigned16(entry + 8) & ENCRYPTED) != 0) {
      throw new TransferException(name, "The file is encrypted and cannot be imported.");
    }
    if (method != STORED && method != DEFLATED) {
      throw new TransferException(
          name, "Unsupported compression method " + method + ". Use deflate.");
    }
    long compressedSize = unsigned32(entry + 20);
    long length = unsigned32(entry + 24);
    if (length > unpackedBytesLeft) {
      throw new TransferException(
          "The archive's files have more than "
              + TransferLimits.CONTENTS_BYTES_MAX
              + " bytes in total.");
    }
    long local = unsigned32(entry + 42);
    if (local > directoryOffset - LOCAL_HEADER_BYTES
        || zip.getInt((int) local) != LOCAL_HEADER_SIGNATURE) {
      throw damaged(name + " has an invalid offset");
    }
    long start =
        local + LOCAL_HEADER_BYTES + unsigned16((int) local + 26) + unsigned16((int) local + 28);
    compressedBytesLeft -= compressedSize;
    if (start + compressedSize > directoryOffset || compressedBytesLeft < 0) {
      throw damaged(name + " has an invalid offset");
    }
    unpackedBytesLeft -= (int) length;
    byte[] content = new byte[(int) length];
    boolean isComplete =
        method == DEFLATED
            ? inflate((int) start, (int) compressedSize, content)
            : copy((int) start, (int) compressedSize, content);
    CRC32 checksum = new CRC32();
    checksum.update(content);
    if (!isComplete || checksum.getValue() != unsigned32(entry + 16)) {
      throw damaged(name + " has the wrong size or checksum");
    }
    return content;
  }

  private boolean copy(int start, int compressedSize, byte[] content) {
    if (compressedSize != content.length) {
      return false;
    }
    zip.get(start, content);
    return true;
  }

  /** Inflates an entry, and returns whether it has exactly the declared size. */
  private boolean inflate(int start, int compressedSize, byte[] content) {
    inflater.reset();
    inflater.setInput(zip.array(), start, compressedSize);
    try {
      int length = 0;
      while (length < content.length) {
        int count = inflater.inflate(content, length, content.length - length);
        if (count == 0) {
          return false;
        }
        length += count;
      }
      return inflater.inflate(new byte[1]) == 0 && inflater.finished();
    } catch (DataFormatException damaged) {
      return false;
    }
  }

  private int unsigned16(int offset) {
    return zip.getShort(offset) & 0xFFFF;
  }

  private long unsigned32(int offset) {
    return zip.getInt(offset) & 0xFFFFFFFFL;
  }

  private String utf8(String description, int offset, int length) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(zip.slice(offset, length)).toString();
    } catch (CharacterCodingException malformed) {
      throw damaged(description + " is not UTF-8");
    }
  }

  private static TransferException damaged(String detail) {
    return new TransferException("The archive is damaged: " + detail + ".");
  }
}
