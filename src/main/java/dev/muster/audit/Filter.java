package dev.muster.audit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Selects audit records. Both ends of the time range are inclusive.
 *
 * @param texts the required value of each field. A subject also matches the resources below it, and
 *     an action such as {@code config} also matches {@code config.put}
 */
public record Filter(long sinceMillis, long untilMillis, Map<String, String> texts) {
  public static final String WHO = "who";
  public static final String KIND = "kind";
  public static final String AUTHOR = "author";
  public static final String FROM = "from";
  public static final String ACTION = "action";
  public static final String SUBJECT = "subject";
  public static final String OUTCOME = "outcome";

  public static final Filter ALL = new Filter(0, Long.MAX_VALUE, Map.of());

  public Filter {
    SortedMap<String, String> sorted = new TreeMap<>(texts);
    texts = Collections.unmodifiableSortedMap(sorted);
  }

  /**
   * Returns a test of the fields, without the time range. It matches the raw line, because parsing
   * would take ten times as long.
   */
  Predicate<String> matcher() {
    List<List<String>> wanted = new ArrayList<>();
    texts.forEach(
        (name, text) -> {
          String field = Line.fieldBeginning(name, text);
          wanted.add(
              switch (name) {
                case SUBJECT -> List.of(field + '"', field + '/');
                case ACTION -> List.of(field + '"', field + '.');
                default -> List.of(field + '"');
              });
        });
    return line -> wanted.stream().allMatch(either -> either.stream().anyMatch(line::contains));
  }

  void write(DataOutputStream out) throws IOException {
    out.writeLong(sinceMillis);
    out.writeLong(untilMillis);
    out.writeByte(texts.size());
    for (Map.Entry<String, String> text : texts.entrySet()) {
      out.writeUTF(text.getKey());
      out.writeUTF(text.getValue());
    }
  }

  static Filter read(DataInputStream in) throws IOException {
    long since = in.readLong();
    long until = in.readLong();
    Map<String, String> texts = new TreeMap<>();
    for (int left = in.readUnsignedByte(); left > 0; left--) {
      texts.put(in.readUTF(), in.readUTF());
    }
    return new Filter(since, until, texts);
  }
}
