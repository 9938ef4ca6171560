package dev.muster.audit;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Selects audit records. Both ends of the time range are inclusive.
 *
 * @param fields the text that each field must match. Names match in part and in any case: {@link
 *     #WHO}, {@link #AUTHOR}, {@link #ACTION}, and {@link #SUBJECT}, which also searches the items
 */
public record AuditFilter(long sinceMillis, long untilMillis, Map<String, String> fields) {
  public static final String WHO = "who";
  public static final String KIND = "kind";
  public static final String AUTHOR = "author";
  public static final String FROM = "from";
  public static final String ACTION = "action";
  public static final String SUBJECT = "subject";
  public static final String OUTCOME = "outcome";

  public static final AuditFilter ALL = new AuditFilter(0, Long.MAX_VALUE, Map.of());

  private static final Set<String> NAMES = Set.of(WHO, AUTHOR, ACTION, SUBJECT);
  private static final Pattern IN_NAMESPACE = Pattern.compile("namespaces/([^/]+/)[^/]+/(.+)");
  private static final ObjectMapper JSON = new ObjectMapper();

  public AuditFilter {
    fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
  }

  /**
   * Returns a test of the fields, without the time range. It first searches the raw line, because
   * parsing takes ten times as long.
   */
  Predicate<String> matcher() {
    Predicate<String> all = line -> true;
    for (Map.Entry<String, String> field : fields.entrySet()) {
      String name = field.getKey();
      if (NAMES.contains(name)) {
        String part = lowerCase(field.getValue());
        List<String> raw = List.of(lowerCase(AuditLine.escape(field.getValue())).split("/", 2));
        all =
            all.and(line ->
                raw.stream().allMatch(lowerCase(line)::contains) && hasPart(line, name, part));
      } else {
        String raw = AuditLine.fieldPrefix(name, field.getValue()) + '"';
        all = all.and(line -> line.contains(raw));
      }
    }
    return all;
  }

  private static boolean hasPart(String line, String name, String part) {
    JsonNode record;
    try {
      record = JSON.readTree(line);
    } catch (JsonProcessingException damaged) {
      return false; // Verification reports it.
    }
    if (name.equals(SUBJECT)) {
      return Stream.concat(Stream.of(record.path(SUBJECT)), stream(record.path(AuditLine.ITEMS)))
          .anyMatch(resource -> matchesResource(lowerCase(resource.asText()), part));
    }
    // A caller who is not authenticated is known only by the name that it has given.
    Stream<JsonNode> texts =
        name.equals(WHO) && !record.has(WHO)
            ? Stream.of(record.path(AUTHOR), record.path("facts").path("user"))
            : Stream.of(record.path(name));
    return texts.anyMatch(text -> lowerCase(text.asText()).contains(part));
  }

  /**
   * A path selects that resource and those below it: {@code namespaces/shop} is not {@code shop2}.
   * A name may also follow its namespace directly, as in {@code shop/cart.yml}.
   */
  private static boolean matchesResource(String resource, String part) {
    Matcher named = IN_NAMESPACE.matcher(resource);
    if (named.matches() && (named.group(1) + named.group(2)).startsWith(part)) {
      return true;
    }
    return (resource.startsWith(part) && part.contains("/") && !part.endsWith("/"))
        ? (resource.length() == part.length() || resource.charAt(part.length()) == '/')
        : resource.contains(part);
  }

  private static Stream<JsonNode> stream(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false);
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(sinceMillis);
    out.writeLong(untilMillis);
    out.writeByte(fields.size());
    for (Map.Entry<String, String> text : fields.entrySet()) {
      out.writeUTF(text.getKey());
      out.writeUTF(text.getValue());
    }
  }

  static AuditFilter read(DataInputStream in) throws IOException {
    long since = in.readLong();
    long until = in.readLong();
    Map<String, String> fields = new TreeMap<>();
    for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
      fields.put(in.readUTF(), in.readUTF());
    }
    return new AuditFilter(since, until, fields);
  }
}
