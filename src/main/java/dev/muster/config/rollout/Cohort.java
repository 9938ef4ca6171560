package dev.muster.config.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Processes that run the same configuration in the same way, so that one can try a change for all.
 *
 * @param profiles comma-separated; {@link #ANY} for instances whose client is unknown
 * @param variant separates the processes of one application and profile that read differently
 */
public record Cohort(String application, String profiles, String variant)
    implements Comparable<Cohort> {
  /** Stands for the application of clients that do not reveal theirs. */
  public static final String UNKNOWN_APPLICATION = "application";

  private static final String ANY = "*";

  private static final Comparator<Cohort> ORDER =
      Comparator.comparing(Cohort::application)
          .thenComparing(Cohort::profiles)
          .thenComparing(Cohort::variant);

  /** Returns the cohort of processes that read an effective configuration. */
  public static Cohort ofProfiles(String application, List<String> profiles, boolean readsOnce) {
    return new Cohort(application, String.join(",", profiles), readsOnce ? "once" : "");
  }

  /** Returns the cohort of processes that read these changed items directly. */
  public static Cohort ofItems(String application, Set<String> items) {
    return new Cohort(application, "", Integer.toHexString(items.hashCode()));
  }

  /** Returns the cohort of an application's instances that have not been seen to read anything. */
  public static Cohort unidentified(String application) {
    return new Cohort(application, ANY, "");
  }

  /** Returns whether its processes read single items. Their starts cannot take a seat. */
  public boolean readsItems() {
    return !variant.isEmpty() && !variant.equals("once");
  }

  public boolean isUnidentified() {
    return profiles.equals(ANY);
  }

  /** Returns a name for messages, such as {@code cart (prod)}. */
  public String describe() {
    if (application.equals(UNKNOWN_APPLICATION)) {
      return "an unnamed application";
    }
    return profiles.isEmpty() || profiles.equals("default") || isUnidentified()
        ? application
        : application + " (" + profiles + ")";
  }

  @Override
  public int compareTo(Cohort other) {
    return ORDER.compare(this, other);
  }

  String encode() {
    return Stream.of(application, profiles, variant)
        .map(field -> URLEncoder.encode(field, UTF_8))
        .collect(Collectors.joining("/"));
  }

  static Cohort decode(String text) {
    String[] fields = text.split("/", -1);
    return new Cohort(
        URLDecoder.decode(fields[0], UTF_8), URLDecoder.decode(fields[1], UTF_8), fields[2]);
  }
}
