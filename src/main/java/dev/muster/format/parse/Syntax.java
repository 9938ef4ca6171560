package dev.muster.format.parse;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.format.Format;
import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Problem;
import dev.muster.format.SourceText;
import dev.muster.format.TextEncoding;
import java.nio.charset.Charset;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks that content is well-formed. */
public final class Syntax {
  /** Checks UTF-8 content. */
  public static List<Problem> check(Format format, byte[] content) {
    return check(format, format.contentType(), content);
  }

  /**
   * Checks the encoding, the grammar and {@link FormatLimits}. Also rejects duplicate keys within a
   * document (except in HOCON and properties), XML entity declarations and HOCON includes.
   *
   * @param contentType supplies the charset
   * @return the problems in file order; most parsers stop at the first
   */
  public static List<Problem> check(Format format, String contentType, byte[] content) {
    try {
      SourceText.checkSize(content);
      if (format.isText()) {
        parse(format, TextEncoding.charset(contentType, content), content);
      }
      return List.of();
    } catch (FormatException e) {
      return e.problems();
    }
  }

  /**
   * Returns whether content is JSON for a loader that allows comments, single quotes, unquoted or
   * repeated names, and trailing commas.
   */
  public static boolean isLenientJson(byte[] content) {
    return JsonReader.parsesLeniently(content);
  }

  /**
   * Finds a no-break or similar space that makes valid YAML mean something else than it shows, as
   * in text from a web page. Quoted values, block values and comments may have any space.
   */
  public static @Nullable Problem findFalseSpace(String yaml) {
    return YamlReader.findFalseSpace(TextEncoding.withoutBom(yaml));
  }

  private static void parse(Format format, Charset charset, byte[] content) {
    SourceText source = SourceText.decode(TextEncoding.toUtf8(content, charset));
    if (format == Format.XML && charset.equals(UTF_8)) {
      XmlReader.checkDeclaredEncoding(source);
    }
    switch (format) {
      case HOCON -> HoconReader.check(source);
      case TEXT -> {}
      default -> Document.parseAll(format, source);
    }
  }

  private Syntax() {}
}
