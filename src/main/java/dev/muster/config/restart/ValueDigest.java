package dev.muster.config.restart;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Content;
import dev.muster.format.parse.EnvFile;
import dev.muster.store.core.Bytes;
import dev.muster.store.hash.Sha256;
import java.util.HexFormat;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tells whether two contents of an item have the same values, whatever their comments. */
public final class ValueDigest {
  private static final int CACHED_MAX = 10_000;

  /** Keyed by the identity of the stored bytes. */
  private static final Cache<Bytes, String> CACHE =
      Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(CACHED_MAX).build();

  private ValueDigest() {}

  /** Returns an empty string for a missing item. A secret's digest changes with each write. */
  public static String of(String item, @Nullable Content content) {
    return content == null ? "" : CACHE.get(content.data(), first -> compute(item, content));
  }

  private static String compute(String item, Content content) {
    ParsedItem parsed = content.isEncrypted() ? null : parse(item, content);
    byte[] values =
        parsed == null || parsed.error() != null ? content.data().array() : values(parsed);
    return HexFormat.of().formatHex(Sha256.of(values), 0, Long.BYTES);
  }

  private static @Nullable ParsedItem parse(String item, Content content) {
    if (content.format(item).isStructured()) {
      return ParsedItemCache.SHARED.parse(item, content);
    }
    return item.contains(".env") ? ParsedItem.ofEnvFile(content) : null;
  }

  private static byte[] values(ParsedItem parsed) {
    StringBuilder text = new StringBuilder();
    if (parsed.envText() != null) {
      // The properties do not show whether a dollar sign is quoted.
      EnvFile.parse(parsed.envText().getBytes(UTF_8))
          .assignments()
          .forEach(each -> text.append('\0').append(each.template()));
    }
    for (Section section : parsed.sections()) {
      text.append('\1').append(section.condition());
      new TreeMap<>(section.properties())
          .forEach((key, each) -> text.append('\0').append(key).append('\0').append(each.value()));
    }
    return text.toString().getBytes(UTF_8);
  }
}
