package dev.muster.service.config.effective;

import dev.muster.service.config.Tracking;
import java.util.function.Supplier;

/**
 * A request for an effective configuration, without its caller.
 *
 * @param asApplication whether the application's own loader and items replace the query's
 * @param withCanaries whether an identified caller gets its canaries
 * @param encoding is asked for after the state has been read, and may throw
 * @param isMasked whether the encoding has masks in place of the secret values
 */
public record EffectiveRead(
    AppQuery query,
    boolean asApplication,
    boolean withCanaries,
    Tracking tracking,
    Supplier<Encoding> encoding,
    boolean isMasked) {
  public EffectiveRead(
      AppQuery query,
      boolean asApplication,
      boolean withCanaries,
      Tracking tracking,
      Supplier<Encoding> encoding) {
    this(query, asApplication, withCanaries, tracking, encoding, false);
  }
}
