package dev.muster.format.edit;

import dev.muster.error.MusterException;
import dev.muster.format.Property;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Writes properties as a {@code .env} file, which a POSIX shell can source without running
 * anything.
 */
public final class EnvText {
  private static final Pattern SEPARATORS = Pattern.compile("\\W+");
  private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.,:/@%+=-]*");
  private static final Pattern SPECIAL_IN_DOUBLE_QUOTES = Pattern.compile("[\"$`\\\\]");

  private static final Pattern PREFIX = Pattern.compile("([A-Z][A-Z0-9_]{0,63})?");
  private static final Pattern NON_ASCII = Pattern.compile("\\P{ASCII}");

  /**
   * The variables that control a shell or the programs that it starts. Quoting does not make them
   * safe: bash evaluates a value of {@code RANDOM} as arithmetic, which can run a command.
   */
  private static final Pattern RESERVED =
      Pattern.compile(
          """
          # POSIX shells
          _ | CDPATH | ENV | FCEDIT | HOME | IFS | LANG | LC_.* | LINENO | MAIL(CHECK|PATH)?
          | NLSPATH | (OLD)?PWD | OPT(ARG|ERR|IND) | PATH | PPID | PS[0-4] | SHELL | TERM | TMPDIR
          # bash
          | BASH(_.*|OPTS|PID)? | CHILD_MAX | COLUMNS | COMP_(CWORD|LINE|POINT|WORDBREAKS|WORDS)
          | DIRSTACK | EPOCH(REALTIME|SECONDS) | E?UID | (EXEC|F|GLOB)IGNORE | FUNC(NAME|NEST)
          | GLOBSORT | GROUPS | HIST(CMD|CONTROL|FILE|FILESIZE|IGNORE|SIZE|TIMEFORMAT)
          | HOST(FILE|NAME|TYPE) | IGNOREEOF | INPUTRC | LINES | (MACH|OS)TYPE | PIPESTATUS
          | POSIXLY_CORRECT | PROMPT_COMMAND | S?RANDOM | SECONDS | SHELLOPTS | SHLVL
          | TEXTDOMAIN(DIR)? | TMOUT
          # ksh and zsh
          | E?GID | FPATH | JOBMAX | KEYTIMEOUT | LISTMAX | MODULE_PATH | (READ)?NULLCMD
          | [RS]?PROMPT[2-4]? | RPS[12] | SAVEHIST | ZDOTDIR | ZSH_.*
          # Code that the dynamic linker, interpreters and common tools load
          | (DY)?LD_.* | GCONV_PATH | GLIBC_TUNABLES | LOCPATH | CLASSPATH | JAVA_HOME
          | (JAVA_TOOL|JDK_JAVA|_JAVA)_OPTIONS | NODE_(OPTIONS|PATH) | PERL5?(LIB|OPT)
          | PYTHON(HOME|PATH|STARTUP) | RUBY(LIB|OPT) | GIT_(ASKPASS|CONFIG.*|EXEC_PATH|SSH|SSH_COMMAND)
          | EDITOR | PAGER | VISUAL
          # The server to which the CLI sends its token
          | MUSTER_(URL|CONTEXT|CONTEXTS_FILE)
          """,
          Pattern.COMMENTS);

  private EnvText() {}

  /** Returns whether a variable controls a shell or the programs that it starts. */
  public static boolean isReserved(String variable) {
    return RESERVED.matcher(variable).matches();
  }

  /** Returns the environment variable for a key: {@code DB_HOSTS_0} for {@code db.hosts[0]}. */
  public static String variable(String key) {
    String name = String.join("_", SEPARATORS.split(key, 0)).toUpperCase(Locale.ROOT);
    return name.isEmpty() || Character.isDigit(name.charAt(0)) ? "_" + name : name;
  }

  /**
   * Returns a prefix for variables, which may be empty. Fails if it is invalid.
   *
   * @param error creates the exception from the violated rule
   */
  public static String requirePrefix(String prefix, Function<String, RuntimeException> error) {
    if (!PREFIX.matcher(prefix).matches()) {
      throw error.apply(
          "must be up to 64 characters from A-Z 0-9 _ that start with a letter, such as APP_");
    }
    return prefix;
  }

  static byte[] write(SortedMap<String, Property> properties, String prefix) {
    StringBuilder out = new StringBuilder();
    variables(properties, prefix, name -> false, EnvText::refusal)
        .forEach((name, value) -> out.append(name).append('=').append(quote(value)).append('\n'));
    return out.toString().getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Returns the values by variable, in the order of their keys. Fails if a key is not ASCII, its
   * variable is reserved or is that of another key, or its value contains NUL.
   *
   * @param isAllowed exempts reserved variables
   * @param error creates the exception from the reason
   */
  public static Map<String, String> variables(
      SortedMap<String, Property> properties,
      String prefix,
      Predicate<String> isAllowed,
      Function<String, RuntimeException> error) {
    requirePrefix(prefix, rule -> MusterException.invalidParameter("envPrefix", rule));
    Map<String, String> keysByVariable = new HashMap<>();
    Map<String, String> values = new LinkedHashMap<>();
    properties.forEach((key, property) -> {
      String variable = prefix + variable(key);
      if (NON_ASCII.matcher(key).find()) {
        throw error.apply("'%s' has characters that a variable's name cannot have".formatted(key));
      }
      if (isReserved(variable) && !isAllowed.test(variable)) {
        throw error.apply(
            "'%s' would set the reserved variable %s. Rename the key, or set a prefix with envPrefix (--env-prefix)"
                .formatted(key, variable));
      }
      String other = keysByVariable.put(variable, key);
      if (other != null) {
        throw error.apply("'%s' and '%s' would both be %s".formatted(other, key, variable));
      }
      if (property.value().indexOf(0) >= 0) {
        throw error.apply("'%s' contains a NUL character".formatted(key));
      }
      values.put(variable, property.value());
    });
    return values;
  }

  private static MusterException refusal(String reason) {
    return MusterException.invalidParameter("as", "cannot be env, because " + reason);
  }

  /** Prefers single quotes, because the readers of such files disagree about escapes. */
  private static String quote(String value) {
    if (PLAIN_VALUE.matcher(value).matches()) {
      return value;
    }
    return value.contains("'")
        ? '"' + SPECIAL_IN_DOUBLE_QUOTES.matcher(value).replaceAll("\\\\$0") + '"'
        : "'" + value + "'";
  }
}
