package dev.muster.spring.requests;

import dev.muster.client.RequestCounter;
import dev.muster.client.internal.framework.GrpcCalls;
import dev.muster.client.internal.framework.Probes;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.io.PrintWriter;
import org.springframework.core.Ordered;
import org.springframework.web.util.WebUtils;

/**
 * Counts the requests of a servlet application. Spring Boot applies the filter only to the first
 * dispatch of a request, and not on a management port.
 */
final class CountingFilter implements Filter, Ordered {
  private final RequestCounter counter;
  private final Probes probes;

  CountingFilter(RequestCounter counter, Probes probes) {
    this.counter = counter;
    this.probes = probes;
  }

  /** Runs first, to see the responses of Spring Security and other filters. */
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    if (!(request instanceof HttpServletRequest http) || isProbe(http)) {
      chain.doFilter(request, response);
      return;
    }
    var counted =
        new CountedResponse(
            (HttpServletResponse) response,
            counter.start(),
            GrpcCalls.isGrpc(request.getContentType()));
    try {
      chain.doFilter(request, counted);
    } catch (Throwable e) {
      counted.fail();
      throw e;
    }
    if (request.isAsyncStarted()) {
      request.getAsyncContext().addListener(counted);
    } else {
      counted.finish();
    }
  }

  /** Marks a response as the answer to an exception, unless it had started before that. */
  static void exceptionThrown(ServletResponse response) {
    CountedResponse counted = WebUtils.getNativeResponse(response, CountedResponse.class);
    if (counted != null && !counted.isCommitted()) {
      counted.request.exceptionThrown();
    }
  }

  private boolean isProbe(HttpServletRequest request) {
    String rest = request.getPathInfo();
    String path = rest == null ? request.getServletPath() : request.getServletPath() + rest;
    return probes.matches(path, request.getHeader("User-Agent"));
  }

  /**
   * Stops the clock when the application turns to the body. The status is read at the end, because
   * a body that cannot be serialized still changes it.
   */
  private static final class CountedResponse extends HttpServletResponseWrapper
      implements AsyncListener {
    private final RequestCounter.Request request;

    /** {@link CountingInterceptor} counts and times a gRPC call, unless a filter refuses it. */
    private final boolean isGrpc;

    CountedResponse(HttpServletResponse response, RequestCounter.Request request, boolean isGrpc) {
      super(response);
      this.request = request;
      this.isGrpc = isGrpc;
      if (isGrpc) {
        request.responseStarted();
      }
    }

    void finish() {
      if (isGrpc && getStatus() == SC_OK) {
        request.abandon();
      } else {
        request.finish(getStatus());
      }
    }

    /** An exception after the headers usually means that the caller has left. */
    void fail() {
      request.finish(isCommitted() ? getStatus() : SC_INTERNAL_SERVER_ERROR);
    }

    @Override
    public ServletOutputStream getOutputStream() throws IOException {
      request.responseStarted();
      return super.getOutputStream();
    }

    @Override
    public PrintWriter getWriter() throws IOException {
      request.responseStarted();
      return super.getWriter();
    }

    @Override
    public void flushBuffer() throws IOException {
      request.responseStarted();
      super.flushBuffer();
    }

    @Override
    public void onStartAsync(AsyncEvent event) {
      event.getAsyncContext().addListener(this);
    }

    @Override
    public void onComplete(AsyncEvent event) {
      finish();
    }

    @Override
    public void onTimeout(AsyncEvent event) {
      finishIfCommitted();
    }

    @Override
    public void onError(AsyncEvent event) {
      finishIfCommitted();
    }

    /** Streams often end this way. The container may then set a status that no caller gets. */
    private void finishIfCommitted() {
      if (isCommitted()) {
        finish();
      }
    }
  }
}
