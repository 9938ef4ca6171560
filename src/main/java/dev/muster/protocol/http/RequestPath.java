package dev.muster.protocol.http;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import io.vertx.ext.web.RoutingContext;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.commons.codec.DecoderException;
import org.apache.commons.codec.net.PercentCodec;

/**
 * The segments of a request's path, from the raw request line: split at slashes and percent-decoded
 * once, as strict UTF-8. The framework's own path parameters drop trailing slashes, collapse {@code
 * //}, cut {@code ;...} and resolve {@code ..}, which would silently change names.
 *
 * @param segments the decoded segments, starting with {@code api}
 */
public record RequestPath(List<String> segments) {
  /** Hangul fillers, which are invisible although Unicode classifies them as letters. */
  private static final String FILLERS = "\u115F\u1160\u3164\uFFA0";

  private static final String KEY = RequestPath.class.getName();

  /** The fixed segments of a fleet's paths. Sharing them saves memory in every request. */
  private static final String[] COMMON = {
    "api", "v1", "poll", "namespaces", "services", "instances", "lease", "reports", "effective"
  };

  /** Returns the path attached to the request, or else parses it. */
  public static RequestPath of(RoutingContext context) {
    RequestPath path = context.get(KEY);
    return path == null ? parse(context.request().path()) : path;
  }

  public void attachTo(RoutingContext context) {
    context.put(KEY, this);
  }

  /**
   * Parses a raw path.
   *
   * @throws MusterException if it is malformed
   */
  public static RequestPath parse(String raw) {
    List<String> segments = new ArrayList<>(8);
    int start = 1;
    while (start <= raw.length()) {
      int end = raw.indexOf('/', start);
      if (end < 0) {
        end = raw.length();
      }
      segments.add(segment(raw, start, end));
      start = end + 1;
    }
    return new RequestPath(Collections.unmodifiableList(segments));
  }

  private static String segment(String raw, int start, int end) {
    if (start == end) {
      throw new MusterException(
          ErrorCode.EMPTY_SEGMENT,
          "the path has an empty segment: remove the double or trailing slash");
    }
    for (String common : COMMON) {
      if (common.length() == end - start && raw.startsWith(common, start)) {
        return common;
      }
    }
    boolean plain = true;
    for (int i = start; i < end; i++) {
      char c = raw.charAt(i);
      if (c == ';') {
        throw new MusterException(
            ErrorCode.PATH_PARAMETERS,
            "the path has an unencoded ';'; in a name, percent-encode it");
      }
      if (c <= ' ' || c == 0x7F) {
        throw invalidCharacter(c);
      }
      plain &= c != '%' && c < 0x80;
    }
    String decoded = plain ? raw.substring(start, end) : decode(raw.substring(start, end));
    if (decoded.equals(".") || decoded.equals("..")) {
      throw new MusterException(
          ErrorCode.DOT_SEGMENT, "'.' and '..' are not allowed in a path, however encoded");
    }
    return decoded;
  }

  private static String decode(String raw) {
    // The request line was read as Latin-1, so such a character is a raw non-ASCII byte.
    if (raw.chars().anyMatch(c -> c >= 0x80)) {
      throw new MusterException(
          ErrorCode.INVALID_CHARACTER,
          "the path has a byte above 0x7F; percent-encode characters outside ASCII");
    }
    try {
      byte[] bytes = new PercentCodec().decode(raw.getBytes(StandardCharsets.US_ASCII));
      for (byte value : bytes) {
        if (value == '/') {
          throw new MusterException(
              ErrorCode.ENCODED_SLASH,
              "the path has an encoded slash (%2F); use a plain '/' between segments");
        }
        if ((value >= 0 && value < ' ') || value == 0x7F) {
          throw invalidCharacter(value);
        }
      }
      return requireVisible(
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (DecoderException e) {
      throw new MusterException(
          ErrorCode.INVALID_PERCENT_ENCODING,
          "the path has a '%' without two hexadecimal digits; encode a literal '%' as %25");
    } catch (CharacterCodingException e) {
      throw new MusterException(ErrorCode.INVALID_UTF8, "the decoded path is not valid UTF-8");
    }
  }

  /**
   * Rejects format characters (including bidi overrides), line separators and fillers. They are
   * invisible, so different names could look identical.
   */
  private static String requireVisible(String segment) {
    segment
        .codePoints()
        .filter(RequestPath::isInvisible)
        .findFirst()
        .ifPresent(point -> {
          throw invalidCharacter(point);
        });
    return segment;
  }

  private static boolean isInvisible(int point) {
    return switch (Character.getType(point)) {
      case Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR -> true;
      default -> FILLERS.indexOf(point) >= 0;
    };
  }

  private static MusterException invalidCharacter(int character) {
    return new MusterException(
        ErrorCode.INVALID_CHARACTER,
        "the path has the character U+%04X, which is not allowed".formatted(character));
  }
}
