package dev.muster.client.internal;

import java.lang.System.Logger;
import java.text.MessageFormat;
import java.util.Locale;
import java.util.ResourceBundle;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A logger that starts the JDK's logging only for its first message, because that is slow. */
public final class Log implements Logger {
  private static volatile @Nullable Consumer<String> output;

  private final String name;

  public Log(Class<?> owner) {
    name = owner.getName();
  }

  /** Sends the messages of all clients, except those for debugging, here instead of to the JDK. */
  public static void redirect(Consumer<String> lines) {
    output = lines;
  }

  @Override
  public String getName() {
    return name;
  }

  @Override
  public boolean isLoggable(Level level) {
    return output == null
        ? System.getLogger(name).isLoggable(level)
        : level.getSeverity() >= Level.INFO.getSeverity();
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable thrown) {
    Consumer<String> lines = output;
    if (lines == null) {
      System.getLogger(name).log(level, bundle, message, thrown);
    } else if (isLoggable(level)) {
      lines.accept(thrown == null ? message : message + ": " + thrown);
    }
  }

  @Override
  public void log(
      Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... arguments) {
    String message =
        arguments == null ? format : new MessageFormat(format, Locale.ROOT).format(arguments);
    log(level, bundle, message, (Throwable) null);
  }
}
