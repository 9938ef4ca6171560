package dev.muster.gitsource.git;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.muster.outbound.AddressRejectedException;
import dev.muster.outbound.OutboundHttp;
import dev.muster.outbound.OutboundHttp.Response;
import dev.muster.outbound.OutboundPolicy;
import io.netty.handler.ssl.NotSslRecordException;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientOptions;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.RequestOptions;
import io.vertx.core.net.PemTrustOptions;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Base64;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jgit.transport.PacketLineIn;
import org.jspecify.annotations.Nullable;

/**
 * Git's smart HTTP transport. What JGit writes is sent as one request when it next reads. As in
 * Git, only the first request follows redirects.
 */
final class HttpChannel implements Channel {
  private static final String ADVERTISEMENT = "/info/refs?service=git-upload-pack";
  private static final String MEDIA_TYPE = "application/x-git-upload-pack-";

  /** A packet line's length in four digits, and its first character. */
  private static final int LINE_START_BYTES = 5;

  private final Remote remote;
  private final FetchBudget budget;
  private final OutboundHttp http;
  private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
  private InputStream unread = InputStream.nullInputStream();
  private GitUrl url;

  HttpChannel(Vertx vertx, OutboundPolicy policy, Remote remote, FetchBudget budget) {
    this.remote = remote;
    this.budget = budget;
    this.url = remote.url();
    HttpClientOptions options =
        new HttpClientOptions()
            .setReadIdleTimeout((int) budget.idle().toMillis())
            .setIdleTimeoutUnit(TimeUnit.MILLISECONDS);
    if (!remote.caCertificate().isEmpty()) {
      options.setTrustOptions(
          new PemTrustOptions().addCertValue(Buffer.buffer(remote.caCertificate())));
    }
    this.http = new OutboundHttp(vertx, policy, options, budget.idle());
  }

  @Override
  public void open() throws IOException {
    Response response = send(ADVERTISEMENT, null);
    for (int redirects = 1;
        response.status() / 100 == 3 && response.headers().contains("Location");
        redirects++) {
      if (redirects > GitLimits.REDIRECTS_MAX) {
        throw new IOException("The server redirected too often.");
      }
      url = redirect(response.headers().get("Location"));
      response = send(ADVERTISEMENT, null);
    }
    var advertisement = new BufferedInputStream(body(response, "advertisement"));
    advertisement.mark(LINE_START_BYTES);
    byte[] start = advertisement.readNBytes(LINE_START_BYTES);
    advertisement.reset();
    unread = advertisement;
    // Before protocol version 2, and on some servers since, a section names the service.
    if (start.length == LINE_START_BYTES && start[LINE_START_BYTES - 1] == '#') {
      PacketLineIn lines = new PacketLineIn(unread);
      lines.readString();
      lines.readString();
    }
  }

  private GitUrl redirect(String location) throws IOException {
    try {
      String target = URI.create(url.origin() + path(ADVERTISEMENT)).resolve(location).toString();
      GitUrl next = GitUrl.parse(target.replace(ADVERTISEMENT, "/"));
      if (target.endsWith(ADVERTISEMENT)
          && (next.scheme().equals("https") || next.scheme().equals(url.scheme()))) {
        return next;
      }
    } catch (IllegalArgumentException malformed) {
      // Reported below, without the location, which may contain a credential.
    }
    throw new IOException(
        "The server redirected to a page that is not a repository, or from HTTPS to HTTP.");
  }

  private String path(String suffix) {
    return url.path().replaceFirst("/$", "") + suffix;
  }

  private InputStream body(Response response, String type) throws IOException {
    if (response.status() != 200) {
      String hint =
          switch (response.status()) {
            case 401, 403 -> " Check 'username' and 'token'.";
            case 404 -> " Check the URL, and that the token may read the repository.";
            default -> "";
          };
      throw new IOException("The server responded with status " + response.status() + "." + hint);
    }
    String contentType = Objects.requireNonNullElse(response.headers().get("Content-Type"), "");
    if (!contentType.startsWith(MEDIA_TYPE + type)) {
      throw new IOException("The URL is not a repository that supports Git's smart HTTP protocol.");
    }
    return response.body();
  }

  private RequestOptions request(String suffix, HttpMethod method)
      throws UnknownHostException, AddressRejectedException {
    RequestOptions options =
        http.options(method, url.host(), url.port(), url.scheme().equals("https"))
            .setURI(path(suffix))
            .putHeader("User-Agent", "git/muster") // Some hosts serve Git only to this prefix.
            .putHeader("Git-Protocol", "version=2");
    if (method.equals(HttpMethod.POST)) {
      options.putHeader("Content-Type", MEDIA_TYPE + "request");
      options.putHeader("Accept", MEDIA_TYPE + "result");
    }
    if (!remote.credential().isEmpty() && url.origin().equals(remote.url().origin())) {
      String user = remote.username().isEmpty() ? "git" : remote.username();
      byte[] pair = (user + ":" + remote.credential()).getBytes(UTF_8);
      options.putHeader("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }
    return options;
  }

  private Response send(String suffix, @Nullable Buffer body) throws IOException {
    try {
      RequestOptions request = request(suffix, body == null ? HttpMethod.GET : HttpMethod.POST);
      return http.exchange(request, body, budget::charge, budget.remaining());
    } catch (AddressRejectedException | UnknownHostException failure) {
      throw FetchBudget.unusableHost(url, failure);
    } catch (ExecutionException failed) {
      Throwable cause = Objects.requireNonNull(failed.getCause());
      // A failed TLS handshake has its reason, such as an unknown CA, only in the cause.
      Throwable reason = Objects.requireNonNullElse(cause.getCause(), cause);
      throw new IOException(
          reason instanceof NotSslRecordException // Its message is a dump of the response.
              ? "The server does not use TLS on this port."
              : reason.getMessage(),
          cause);
    } catch (TimeoutException slow) {
      throw budget.timedOut();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException();
    }
  }

  @Override
  public InputStream input() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        return response().read();
      }

      @Override
      public int read(byte[] buffer, int offset, int length) throws IOException {
        return response().read(buffer, offset, length);
      }
    };
  }

  private InputStream response() throws IOException {
    if (unsent.size() > 0) {
      Buffer request = Buffer.buffer(unsent.toByteArray());
      unsent.reset();
      unread = body(send("/git-upload-pack", request), "result");
    }
    return unread;
  }

  @Override
  public OutputStream output() {
    return unsent;
  }

  @Override
  public void close() {
    http.close();
  }
}
