package dev.muster.protocol.rest.config;

import dev.muster.config.ConfigLimits;
import dev.muster.config.item.ConfigPages;
import dev.muster.config.item.Content;
import dev.muster.protocol.http.Query;
import dev.muster.service.RequestLimits;
import dev.muster.service.ServiceException;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What a listing of items is searched for: a part of the name, whatever its case, and a part of the
 * content, exactly, of contents that are text.
 */
public record ItemSearch(@Nullable String inName, @Nullable String inContent)
    implements Predicate<ConfigPages.Item> {
  public static final String SEARCH = "search";
  static final String SEARCH_CONTENT = "searchContent";

  public static ItemSearch of(Query query) {
    return new ItemSearch(text(query, SEARCH), text(query, SEARCH_CONTENT));
  }

  /** A text that is searched for; absent if none is. */
  public static @Nullable String text(Query query, String parameter) {
    String text = query.text(parameter);
    if (text != null && (text.isEmpty() || text.length() > RequestLimits.SEARCH_CHARS_MAX)) {
      throw ServiceException.invalidParameter(
          parameter, "must be 1 to " + RequestLimits.SEARCH_CHARS_MAX + " characters");
    }
    return text;
  }

  boolean isAny() {
    return inName != null || inContent != null;
  }

  /** How much is looked at for one page. */
  ConfigPages.Work work() {
    return new ConfigPages.Work(
        ConfigLimits.PAGE_LOOKED_AT_MAX,
        inContent == null ? Long.MAX_VALUE : RequestLimits.SEARCH_BYTES_MAX);
  }

  @Override
  public boolean test(ConfigPages.Item item) {
    return (inName == null || isIn(item.name(), inName))
        && (inContent == null || contains(Content.of(item.node()), inContent));
  }

  /** Whatever its case. */
  public static boolean isIn(String text, String wanted) {
    return text.toLowerCase(Locale.ROOT).contains(wanted.toLowerCase(Locale.ROOT));
  }

  private static boolean contains(Content content, String wanted) {
    String text = content.text();
    return text != null && text.contains(wanted);
  }
}
// LEGACY
