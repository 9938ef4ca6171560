package dev.muster.spring.config;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A reason why the application cannot start, which Spring Boot prints without a stack trace. */
public final class StartupException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String description;
  private final String action;

  public StartupException(String description, String action) {
    super(description + "\n" + action); // Test reports show only the message.
    this.description = description;
    this.action = action;
  }

  static final class Analyzer extends AbstractFailureAnalyzer<StartupException> {
    @Override
    protected FailureAnalysis analyze(Throwable failure, StartupException cause) {
      return new FailureAnalysis(cause.description, cause.action, cause);
    }
  }
}
