package dev.muster.boot.observe;

import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Removes the values of a query from each span. Clients of other products send tokens, passwords
 * and whole items there, under too many names for a list of them to be safe.
 */
@Singleton
class SpanRedaction implements SpanProcessor {
  private static final List<AttributeKey<String>> WITH_QUERY =
      List.of(AttributeKey.stringKey("url.query"), AttributeKey.stringKey("url.full"));
  private static final Pattern VALUE = Pattern.compile("=[^&]+");

  @Override
  public void onStart(Context parent, ReadWriteSpan span) {
    for (AttributeKey<String> key : WITH_QUERY) {
      String text = span.getAttribute(key);
      if (text != null) {
        span.setAttribute(key, VALUE.matcher(text).replaceAll("=REDACTED"));
      }
    }
  }

  @Override
  public boolean isStartRequired() {
    return true;
  }

  @Override
  public void onEnd(ReadableSpan span) {}

  @Override
  public boolean isEndRequired() {
    return false;
  }
}
