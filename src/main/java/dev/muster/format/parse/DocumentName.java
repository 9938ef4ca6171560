package dev.muster.format.parse;

import dev.muster.format.Property;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Names a document of a file by the condition under which it applies, as in {@code dev,qa}. Unlike
 * a line or a position, the name stays when other parts of the file change.
 */
public final class DocumentName {
  /** The name of a document that applies to all profiles. */
  public static final String UNCONDITIONAL = "*";

  /**
   * Also matches Spring's relaxed spellings, and {@code spring.profiles} from before Spring Boot
   * 2.4.
   */
  public static final Pattern PROFILE_KEY =
      Pattern.compile("(?i)spring\\.(config\\.activate\\.on[-_]?profile|profiles)(\\[\\d+])?");

  public static final Pattern PLATFORM_KEY =
      Pattern.compile("(?i)spring\\.config\\.activate\\.on[-_]?cloud[-_]?platform");

  private static final Pattern SPACES = Pattern.compile("\\s+");

  private DocumentName() {}

  /** Returns the name of the document that has these properties. */
  public static String of(Collection<Property> properties) {
    List<String> profiles = new ArrayList<>();
    String platform = null;
    for (Property property : properties) {
      if (PROFILE_KEY.matcher(property.key()).matches()) {
        profiles.add(property.value());
      } else if (PLATFORM_KEY.matcher(property.key()).matches() && !property.value().isBlank()) {
        platform = property.value();
      }
    }
    return of(profiles, platform);
  }

  /** Returns the name of the document for these profile expressions and this cloud platform. */
  public static String of(Collection<String> profiles, @Nullable String platform) {
    return normalize(
        String.join(",", profiles)
            + (platform == null ? "" : ",cloud-platform=" + platform.toLowerCase(Locale.ROOT)));
  }

  /** Sorts the parts of a name and drops its spaces, because neither changes the condition. */
  public static String normalize(String name) {
    String sorted =
        Arrays.stream(SPACES.matcher(name).replaceAll("").split(",", -1))
            .filter(part -> !part.isEmpty())
            .distinct()
            .sorted()
            .collect(Collectors.joining(","));
    return sorted.isEmpty() ? UNCONDITIONAL : sorted;
  }
}
