package dev.muster.protocol.http;

import dev.muster.error.MusterException;
import dev.muster.subscription.ClientIdentity;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Parses the name and labels that a client reports. */
public final class ClientHeaders {
  public static final String NAME = "Muster-Client";
  public static final String LABELS = "Muster-Labels";

  private ClientHeaders() {}

  public static @Nullable String name(RoutingContext context) {
    String name = Headers.single(context, NAME);
    if (name != null && !ClientIdentity.isName(name)) {
      throw Headers.invalid(NAME, "must be a client name: " + ClientIdentity.NAME_RULE);
    }
    return name;
  }

  public static Map<String, String> labels(RoutingContext context) {
    String labels = Headers.single(context, LABELS);
    return labels == null ? Map.of() : parse(labels, rule -> Headers.invalid(LABELS, rule));
  }

  /** Parses the {@code labels} query parameter, such as {@code team=pay,zone=eu}. */
  public static SortedMap<String, String> labelsParameter(String text) {
    return parse(text, rule -> MusterException.invalidParameter("labels", rule));
  }

  private static SortedMap<String, String> parse(
      String text, Function<String, MusterException> invalid) {
    SortedMap<String, String> labels = new TreeMap<>();
    if (text.isEmpty()) {
      return labels;
    }
    for (String label : text.split(",", -1)) {
      int equals = label.indexOf('=');
      if (equals < 0) {
        throw invalid.apply("must be a list of name=value labels, for example team=pay,zone=eu");
      }
      if (labels.put(label.substring(0, equals), label.substring(equals + 1)) != null) {
        throw invalid.apply("contains a duplicate label");
      }
    }
    return labels;
  }
}
