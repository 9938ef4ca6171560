package dev.muster.outbound;

import static dev.muster.error.MusterException.invalidField;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.stream.Stream;

/** A validated HTTP or HTTPS URL. Its path and query may be a credential, so errors omit them. */
public record HttpUrl(URI uri) {
  public static final int LENGTH_MAX = 2_048;

  /**
   * Parses the {@code url} field, or throws {@code invalid-field}.
   *
   * @param credentialField the field that takes a credential, for the error message
   */
  public static HttpUrl parse(String text, String credentialField) {
    if (!text.regionMatches(true, 0, "http://", 0, 7)
        && !text.regionMatches(true, 0, "https://", 0, 8)) {
      throw invalidField("url", "must start with http:// or https://");
    }
    URI uri;
    try {
      uri = new URI(new URI(text).toASCIIString());
    } catch (URISyntaxException malformed) {
      throw invalidField("url", "is not a URL: " + malformed.getReason());
    }
    if (uri.toString().length() > LENGTH_MAX) {
      throw invalidField("url", "must have at most " + LENGTH_MAX + " characters");
    }
    HttpUrl url = new HttpUrl(uri);
    if (uri.getHost() == null || url.port() < 1 || url.port() > 65_535) {
      throw invalidField("url", "must have a valid host and port");
    }
    if (uri.getRawUserInfo() != null) {
      throw invalidField(
          "url", "must not contain a user or password. Use '" + credentialField + "' instead");
    }
    return url;
  }

  /** Splits a list of base URLs at the commas between them, and removes trailing slashes. */
  public static List<String> split(String urls) {
    return Stream.of(urls.split("(?i), ?(?=https?://)"))
        .map(url -> url.replaceFirst("/$", ""))
        .toList();
  }

  public boolean isHttps() {
    return "https".equalsIgnoreCase(uri.getScheme());
  }

  /** Returns the host name, or an IP address without brackets. */
  public String host() {
    return uri.getHost().replaceAll("[\\[\\]]", "");
  }

  public int port() {
    return uri.getPort() != -1 ? uri.getPort() : isHttps() ? 443 : 80;
  }

  /** Returns the scheme, host and port. */
  public String origin() {
    return uri.getScheme() + "://" + uri.getRawAuthority();
  }

  /** Returns whether the URL is more than its origin, and so may contain a token. */
  public boolean hasPathOrQuery() {
    return !pathAndQuery().equals("/");
  }

  public String pathAndQuery() {
    return (uri.getRawPath().isEmpty() ? "/" : uri.getRawPath())
        + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
  }

  @Override
  public String toString() {
    return origin();
  }
}
