package dev.muster.protocol.nacos;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.nacos.NacosFields;
import dev.muster.error.ErrorCode;
import dev.muster.error.MusterException;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.MediaTypes;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.regex.Pattern;

/** Reads Nacos' forms and encodes its responses: bare values in v1, an envelope in v2 and v3. */
final class NacosHttp {
  /** Fits the largest item, percent-encoded. */
  static final int CONFIG_FORM_BYTES_MAX =
      3 * RequestLimits.BODY_BYTES_MAX + RequestLimits.JSON_BODY_BYTES_MAX;

  private static final String FORM_READ = "nacos.formRead";
  private static final Pattern ENVELOPED = Pattern.compile("/nacos/+v[23]/");

  private NacosHttp() {}

  /** Returns the parameters of the query string, and of the form if it has been read. */
  static NacosFields fields(Exchange exchange) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    exchange.parameterNames().forEach(name -> json.put(name, exchange.parameter(name, "")));
    return new NacosFields(json, exchange.namespace());
  }

  /** Creates a handler for parameters from the query string and a small form body. */
  static Routes.Handler form(BiFunction<Exchange, NacosFields, Uni<HttpResult>> handler) {
    return form(RequestLimits.JSON_BODY_BYTES_MAX, handler);
  }

  static Routes.Handler form(
      int bytesMax, BiFunction<Exchange, NacosFields, Uni<HttpResult>> handler) {
    return exchange ->
        readForm(exchange, bytesMax).chain(() -> handler.apply(exchange, fields(exchange)));
  }

  /** Reads the form, unless authentication has already read it. */
  static Uni<Exchange> readForm(Exchange exchange, int bytesMax) {
    if (exchange.context().get(FORM_READ) != null) {
      return Uni.createFrom().item(exchange);
    }
    requireNoUpload(exchange);
    exchange.context().put(FORM_READ, true);
    return exchange.form(bytesMax);
  }

  private static void requireNoUpload(Exchange exchange) {
    if (exchange.parameter("import", "").equals("true")) {
      throw MusterException.invalidParameter(
          "import",
          "belongs to the Nacos console, which is not supported. Send the zip as the body of"
              + " POST /api/v1/namespaces/{namespace}/import");
    }
    if (MediaTypes.withoutParameters(exchange.header("Content-Type")).startsWith("multipart/")) {
      throw new MusterException(
          ErrorCode.UNSUPPORTED_MEDIA_TYPE,
          "Multipart forms are not supported. Send the fields as application/x-www-form-urlencoded.");
    }
  }

  static Uni<HttpResult> respond(Exchange exchange, Uni<? extends Versioned<?>> read) {
    return read.flatMap(result -> Workers.run(result.large(), () -> ok(exchange, result.get())));
  }

  static HttpResult ok(Exchange exchange, Object data) {
    return !hasEnvelope(exchange.context()) && (data instanceof String || data instanceof Boolean)
        ? text(200, data.toString())
        : HttpResult.of(200).withJson(envelope(exchange, data));
  }

  /** Wraps a successful result, if the request's version of the API does. */
  static Object envelope(Exchange exchange, Object data) {
    return hasEnvelope(exchange.context())
        ? Map.of("code", 0, "message", "success", "data", data)
        : data;
  }

  static HttpResult error(RoutingContext context, int status, MusterException error) {
    return hasEnvelope(context)
        ? HttpResult.of(status)
            .withJson(Map.of("code", NacosErrors.envelopeCode(error), "message", error.detail()))
        : text(status, error.detail());
  }

  private static HttpResult text(int status, String text) {
    return HttpResult.of(status).withContent("text/plain;charset=UTF-8", Bytes.utf8(text));
  }

  private static boolean hasEnvelope(RoutingContext context) {
    return ENVELOPED.matcher(context.request().path()).find();
  }
}
