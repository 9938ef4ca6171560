package dev.muster.format.parse;

import dev.muster.format.FormatException;
import dev.muster.format.FormatLimits;
import dev.muster.format.Problem;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Expands the references in one {@link EnvFile}: {@code $A}, {@code ${A}}, {@code ${A-default}},
 * {@code ${A+replacement}} and {@code ${A?error}}. With a colon before the operator, an empty
 * variable counts as unset. {@code $$} is a dollar sign.
 */
public final class EnvExpansion {
  /** Linux's usual limit on a whole environment. Each line could double a value's length. */
  private static final int CHARS_MAX = 2 << 20;

  private static final Pattern START = Pattern.compile("\\$(?:[${]|[A-Za-z_]\\w*+)");
  private static final Pattern BODY =
      Pattern.compile("(?s)(?<name>[A-Za-z_]\\w*+)(?:(?<colon>:)?(?<operator>[-+?])(?<word>.*))?");

  private final Function<String, Optional<String>> variables;
  private final boolean isPartial;
  private final StringBuilder value = new StringBuilder();
  private boolean hasUnsetReference;
  private int line;
  private int chars;

  private EnvExpansion(Function<String, Optional<String>> variables, boolean isPartial) {
    this.variables = variables;
    this.isPartial = isPartial;
  }

  /** Returns an expansion that knows all variables, so that any other is unset. */
  public static EnvExpansion of(Function<String, Optional<String>> variables) {
    return new EnvExpansion(variables, false);
  }

  /** Returns an expansion that leaves a reference as written if the environment must supply it. */
  static EnvExpansion partial(Function<String, Optional<String>> variables) {
    return new EnvExpansion(variables, true);
  }

  /**
   * Returns an assignment's value.
   *
   * @throws FormatException if a reference is malformed, a required variable is unset, or the
   *     values so far exceed a limit
   */
  public String valueOf(EnvFile.Assignment assignment) {
    line = assignment.line();
    value.setLength(0);
    hasUnsetReference = false;
    expand(assignment.template(), 0);
    return value.toString();
  }

  /** Returns whether an unset variable without a default has become empty in the last value. */
  public boolean hasUnsetReference() {
    return hasUnsetReference;
  }

  private void expand(String template, int depth) {
    require(depth <= FormatLimits.DEPTH_MAX, "The references are nested too deeply.");
    Matcher start = START.matcher(template);
    int offset = 0;
    while (start.find(offset)) {
      append(template.substring(offset, start.start()));
      offset = start.end();
      switch (start.group()) {
        case "$$" -> append("$");
        case "${" -> {
          String body = template.substring(offset, closingBrace(template, offset));
          substitute(body, "${" + body + "}", depth);
          offset += body.length() + 1;
        }
        default -> substitute(start.group().substring(1), start.group(), depth);
      }
    }
    append(template.substring(offset));
  }

  /** Finds the brace that balances an open one, or else the last one in its line. */
  private int closingBrace(String template, int from) {
    int last = -1;
    int open = 1;
    for (int i = from; open > 0 && i < template.length() && template.charAt(i) != '\n'; i++) {
      if (template.charAt(i) == '{') {
        open++;
      } else if (template.charAt(i) == '}') {
        open--;
        last = i;
      }
    }
    require(last >= 0, "A reference is not closed. Write $$ for a dollar sign.");
    return last;
  }

  private void substitute(String body, String written, int depth) {
    Matcher reference = BODY.matcher(body);
    require(
        reference.matches(),
        "Expected a reference such as ${NAME} or ${NAME:-default}. Write $$ for a dollar sign.");
    Optional<String> found = variables.apply(reference.group("name"));
    boolean isSet =
        found.isPresent() && (reference.group("colon") == null || !found.get().isEmpty());
    String operator = Objects.requireNonNullElse(reference.group("operator"), "");
    boolean lacksRequired = !isSet && operator.equals("?");

    if (isPartial && (found.isEmpty() || lacksRequired)) {
      append(written);
    } else if (operator.equals(isSet ? "+" : "-")) {
      expand(reference.group("word"), depth + 1);
    } else if (isSet) {
      append(found.orElseThrow());
    } else if (operator.isEmpty()) {
      hasUnsetReference = true;
    } else {
      require(!lacksRequired, "A required variable has no value.");
    }
  }

  private void append(String text) {
    chars += text.length();
    require(chars <= CHARS_MAX, "The values exceed the limit of 2 MiB.");
    value.append(text);
  }

  private void require(boolean condition, String message) {
    if (!condition) {
      throw new FormatException(new Problem(line, 0, message));
    }
  }
}
