package dev.muster.config.restart;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.muster.config.application.process.EnvFileReaders;
import dev.muster.config.effective.parse.ParsedItem;
import dev.muster.config.effective.parse.ParsedItemCache;
import dev.muster.config.effective.parse.Section;
import dev.muster.config.item.Content;
import dev.muster.format.parse.EnvFile;
import dev.muster.store.core.Bytes;
import dev.muster.store.core.State;
import dev.muster.store.hash.Sha256;
import java.util.HexFormat;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Tells whether two contents of an item have the same values, whatever their comments. */
public record ValueDigest(String item, boolean isEnvFile) {
  private static final int CACHED_MAX = 10_000;

  // These are keyed by the identity of the stored bytes.
  private static final Cache<Bytes, String> ENV_FILES = newCache();
  private static final Cache<Bytes, String> OTHERS = newCache();

  public ValueDigest(State state, String namespace, String item) {
    this(item, EnvFileReaders.isEnvFile(state, namespace, item));
  }

  private static Cache<Bytes, String> newCache() {
    return Caffeine.newBuilder().executor(Runnable::run).weakKeys().maximumSize(CACHED_MAX).build();
  }

  /** Returns an empty string for a missing item. A secret's digest changes with each write. */
  public String of(@Nullable Content content) {
    return content == null
        ? ""
        : (isEnvFile ? ENV_FILES : OTHERS).get(content.data(), first -> compute(content));
  }

  private String compute(Content content) {
    ParsedItem parsed = content.isEncrypted() ? null : parse(content);
    byte[] values =
        parsed == null || parsed.error() != null ? content.data().array() : values(parsed);
    return HexFormat.of().formatHex(Sha256.of(values), 0, Long.BYTES);
  }

  private @Nullable ParsedItem parse(Content content) {
    if (content.format(item).isStructured()) {
      return ParsedItemCache.SHARED.parse(item, content);
    }
    return isEnvFile ? ParsedItem.ofEnvFile(content) : null;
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
