package dev.muster.protocol.rest;

import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.service.Errors;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Converts every failure in JAX-RS to an error response. */
@Singleton
public class ExceptionMappers {
  private final RestProtocol rest;

  ExceptionMappers(RestProtocol rest) {
    this.rest = rest;
  }

  @ServerExceptionMapper(priority = 1)
  public Response mapFrameworkException(WebApplicationException failure, RoutingContext context) {
    Response response = failure.getResponse();
    MusterException error =
        switch (response.getStatus()) {
          case 404, 405 -> rest.unmatched(context.request());
          case 413 ->
              new MusterException(ErrorCode.BODY_TOO_LARGE, "The request body is too large.");
          case 415 ->
              new MusterException(
                  ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                  "This resource does not accept the request's Content-Type.");
          default ->
              response.getStatus() < 500
                  ? new MusterException(ErrorCode.BAD_REQUEST, String.valueOf(failure.getMessage()))
                      .withStatus(response.getStatus())
                  : Errors.of(failure);
        };
    return respond(error, context);
  }

  @ServerExceptionMapper(priority = 2)
  public Response mapOtherFailure(Throwable failure, RoutingContext context) {
    return respond(Errors.of(failure), context);
  }

  private Response respond(MusterException error, RoutingContext context) {
    HttpResult result = rest.reject(context, error);
    return Response.status(result.status()).entity(result).build();
  }
}
