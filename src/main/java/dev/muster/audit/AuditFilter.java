package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Selects audit records. Both ends of the time range are inclusive.
 *
 * @param fields the required value of each field. A subject also matches the resources below it,
 *     and an action such as {@code config} also matches {@code config.put}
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

  public AuditFilter {
    fields = Collections.unmodifiableSortedMap(new TreeMap<>(fields));
  }

  /**
   * Returns a test of the fields, without the time range. It matches the raw line, because parsing
   * would take ten times as long.
   */
  Predicate<String> matcher() {
    List<List<String>> patterns = new ArrayList<>();
    fields.forEach(
        (name, text) -> {
          String field = AuditLine.fieldPrefix(name, text);
          patterns.add(
              switch (name) {
                case SUBJECT -> List.of(field + '"', field + '/');
                case ACTION -> List.of(field + '"', field + '.');
                default -> List.of(field + '"');
              });
        });
    return line ->
        patterns.stream().allMatch(alternatives -> alternatives.stream().anyMatch(line::contains));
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
