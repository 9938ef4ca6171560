package dev.muster.cli.sync;

import dev.muster.cli.api.CliException;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps Qute from changing a template's text.
 *
 * <p>Qute's syntax overlaps with that of the files that it writes. Without an error, it would turn
 * <code>[0-9]{4}</code> into {@code [0-9]4}, drop the backslash before a brace, and take the
 * comment in <code>location / {#set $a 1;}</code> for a section. So each brace is sorted first: it
 * is clearly a tag, or clearly text, or else the template is refused.
 */
final class TemplateText {
  private static final Pattern TOKEN =
      Pattern.compile(
          """
          (?<unchanged>
              \\\\\\\\ | \\{\\{                             # pairs that Qute prints as they are
            | \\\\\\{ (?=\\p{IsAlphabetic})                 # the escape
            | (?<![^\\s}]) \\{ ([!|]) (?!}) .*? \\2 }       # a comment, or an unparsed block
            | \\{ / \\w* \\s* }                             # an end tag
            | \\{ (?! (?:true|false|null|this) \\b ) \\#? [\\p{IsAlphabetic}_]
                (?: [^{}'";$]++ | '[^']*' | "[^"]*" )*+ }   # an expression, or a start tag
          )
          | (?<ambiguous> \\\\[{}] | \\{ [\\p{IsAlphabetic}_\\#/!|] )
          | \\{ | \\\\ \\z                                  # text that Qute may not print
          """,
          Pattern.COMMENTS | Pattern.DOTALL);

  static final String ADVICE =
      "To keep text as it is, put it between {| and |}, after a space or at the start of a line.";

  private TemplateText() {}

  /** Returns the source for Qute's parser. Fails at a brace that could be text or syntax. */
  static String protect(String source, String templateName) {
    return TOKEN
        .matcher(source)
        .replaceAll(token -> Matcher.quoteReplacement(protect(token, source, templateName)));
  }

  private static String protect(MatchResult token, String source, String templateName) {
    if (token.group("ambiguous") != null) {
      long line = source.substring(0, token.end()).lines().count();
      throw new CliException(
          "%s, line %d: '%s' is neither plain text nor a valid tag. %s"
              .formatted(templateName, line, token.group(), ADVICE));
    }
    return token.group("unchanged") != null ? token.group() : "{|" + token.group() + "|}";
  }
}
