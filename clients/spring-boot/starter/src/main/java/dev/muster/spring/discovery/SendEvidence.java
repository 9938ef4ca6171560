package dev.muster.spring.discovery;

import java.net.http.HttpClient;
import java.util.stream.Stream;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.http.HttpRequest;
import org.springframework.http.client.support.HttpRequestWrapper;

/**
 * Tells whether a call failed to connect before anything was sent.
 *
 * <p>The type of the exception does not tell. An HTTP client connects again after a redirect, and
 * some do after a broken connection, so the instance may have executed the request by then.
 */
interface SendEvidence {
  /** Returns true only with proof that the request was not sent. */
  boolean isUnsent(Throwable connectFailure);

  /** Returns the evidence for a request of RestTemplate or RestClient. */
  static SendEvidence of(HttpRequest request) {
    return failure -> isFromFirstUrlConnect(failure) || usesOneJdkConnection(request);
  }

  /**
   * Returns whether an {@code HttpURLConnection} failed before it was asked for the response. It
   * retries and follows redirects only while it reads that.
   */
  static boolean isFromFirstUrlConnect(Throwable failure) {
    return Stream.of(failure.getStackTrace())
        .filter(frame -> frame.getClassName().startsWith("sun.net.www.protocol.http"))
        .map(StackTraceElement::getMethodName)
        .reduce((inner, outer) -> outer)
        .filter(called -> called.equals("connect") || called.equals("getOutputStream"))
        .isPresent();
  }

  /**
   * Returns whether the request goes to a JDK {@link HttpClient} that never sends it twice. Spring
   * has no accessor for the client, so a version with other fields gives no evidence.
   */
  private static boolean usesOneJdkConnection(HttpRequest request) {
    if (request instanceof HttpRequestWrapper wrapper) {
      return usesOneJdkConnection(wrapper.getRequest());
    }
    String path = "requestFactory.httpClient";
    DirectFieldAccessor fields = new DirectFieldAccessor(request);
    return fields.isReadableProperty(path)
        && fields.getPropertyValue(path) instanceof HttpClient client
        && client.followRedirects() == HttpClient.Redirect.NEVER
        && client.authenticator().isEmpty()
        && System.getProperty("jdk.httpclient.enableAllMethodRetry") == null;
  }
}
