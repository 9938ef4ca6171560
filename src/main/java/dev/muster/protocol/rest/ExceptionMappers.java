package dev.muster.protocol.rest;

import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.rest.binding.Endpoints;
import dev.muster.service.ErrorCode;
import dev.muster.service.Errors;
import dev.muster.service.ServiceException;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.Response;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/** Where every failure of a request ends, the framework's own included. */
@Singleton
public class ExceptionMappers {
  private final Endpoints endpoints;

  ExceptionMappers(Endpoints endpoints) {
    this.endpoints = endpoints;
  }

  @ServerExceptionMapper(priority = 1)
  public Response framework(WebApplicationException failure, RoutingContext context) {
    Response response = failure.getResponse();
    ServiceException problem =
        switch (response.getStatus()) {
          case 404, 405 -> endpoints.unmatched(context.request());
          case 413 ->
              new ServiceException(ErrorCode.BODY_TOO_LARGE, "The request body is too large.");
          case 415 ->
              new ServiceException(
                  ErrorCode.UNSUPPORTED_MEDIA_TYPE,
                  "This resource does not accept the request's Content-Type.");
          default ->
              response.getStatus() < 500
                  ? new ServiceException(
                          ErrorCode.BAD_REQUEST, String.valueOf(failure.getMessage()))
                      .withStatus(response.getStatus())
                  : Errors.of(failure);
        };
    return respond(problem, context);
  }

  @ServerExceptionMapper(priority = 2)
  public Response any(Throwable failure, RoutingContext context) {
    return respond(Errors.of(failure), context);
  }

  private Response respond(ServiceException problem, RoutingContext context) {
    HttpResult answer = endpoints.reject(context, problem);
    return Response.status(answer.status()).entity(answer).build();
  }
}
