package dev.muster.protocol.consul.kv;

import static dev.muster.compat.consul.GoFields.or;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.muster.compat.consul.kv.KvEntry;
import dev.muster.compat.consul.kv.KvOperation;
import dev.muster.compat.consul.kv.KvOperation.KvVerb;
import dev.muster.compat.consul.kv.KvService;
import dev.muster.error.MusterException;
import dev.muster.protocol.consul.ConsulJson;
import dev.muster.protocol.consul.ConsulQuery;
import dev.muster.protocol.consul.ConsulRoutes;
import dev.muster.protocol.consul.catalog.ConsulDocuments;
import dev.muster.protocol.http.HttpResult;
import dev.muster.protocol.http.adapter.Exchange;
import dev.muster.protocol.http.adapter.Routes;
import dev.muster.service.Action;
import dev.muster.service.RequestLimits;
import dev.muster.service.Versioned;
import dev.muster.service.Workers;
import dev.muster.store.core.Bytes;
import io.smallrye.mutiny.Uni;
import jakarta.inject.Singleton;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The {@code /v1/txn} endpoint. */
@Singleton
class TxnRoutes implements ConsulRoutes {
  private static final Map<String, KvVerb> VERBS =
      Arrays.stream(KvVerb.values())
          .collect(
              Collectors.toUnmodifiableMap(
                  verb -> verb.name().toLowerCase(Locale.ROOT).replace('_', '-'), verb -> verb));

  private final KvService kv;

  TxnRoutes(KvService kv) {
    this.kv = kv;
  }

  record TxnOperation(@Nullable KvFields kv) {}

  record KvFields(
      @Nullable String verb,
      @Nullable String key,
      @Nullable String value,
      @Nullable BigInteger flags,
      @Nullable BigInteger index,
      @Nullable String session) {}

  @Override
  public void addTo(Routes routes) {
    routes.put("txn", Action.CONFIG_PUT, this::transact);
  }

  private Uni<HttpResult> transact(Exchange exchange) {
    KvRoutes.identifyForRollouts(exchange);
    return ConsulJson.read(exchange, TxnOperation[].class, RequestLimits.BODY_BYTES_MAX)
        .map(body -> Arrays.stream(body).map(TxnRoutes::parse).toList())
        .flatMap(operations -> kv.transact(exchange.call(), exchange.namespace(), operations))
        .flatMap(done -> Workers.offload(() -> committed(done)))
        .onFailure(error -> !KvService.failures(error).isEmpty())
        .recoverWithItem(error -> rolledBack(KvService.failures(error)));
  }

  private static KvOperation parse(@Nullable TxnOperation operation) {
    KvFields fields = operation == null ? null : operation.kv();
    if (fields == null) {
      throw MusterException.invalidField(
          "KV", "is required: transactions cannot change nodes, services or checks");
    }
    KvVerb verb = VERBS.get(or(fields.verb(), ""));
    if (verb == null) {
      throw MusterException.invalidField(
          "Verb", "must be one of " + String.join(", ", new TreeSet<>(VERBS.keySet())));
    }
    String key = or(fields.key(), "");
    if (key.isEmpty() && !verb.isTree()) {
      throw MusterException.invalidField("Key", "is required");
    }
    return new KvOperation(
        verb,
        key,
        value(or(fields.value(), "")),
        unsigned("Flags", fields.flags()),
        unsigned("Index", fields.index()),
        or(fields.session(), ""));
  }

  private static Bytes value(String base64) {
    try {
      return Bytes.wrap(Base64.getDecoder().decode(base64.replace("\r", "").replace("\n", "")));
    } catch (IllegalArgumentException malformed) {
      throw MusterException.invalidField("Value", "must be Base64");
    }
  }

  private static long unsigned(String field, @Nullable BigInteger number) {
    if (number != null && (number.signum() < 0 || number.bitLength() > Long.SIZE)) {
      throw MusterException.invalidField(field, "must be an unsigned 64-bit integer");
    }
    return number == null ? 0 : number.longValue();
  }

  private static HttpResult committed(Versioned<List<KvEntry>> done) {
    ObjectNode json = ConsulDocuments.object();
    ArrayNode results = json.putArray("Results");
    done.get().forEach(entry -> results.addObject().set("KV", KvJson.entry(entry)));
    return ConsulQuery.withIndex(ConsulJson.ok(json.putNull("Errors")), done.revision());
  }

  private static HttpResult rolledBack(List<KvService.Failure> failures) {
    ObjectNode json = ConsulDocuments.object().putNull("Results");
    ArrayNode errors = json.putArray("Errors");
    for (KvService.Failure failure : failures) {
      errors.addObject().put("OpIndex", failure.operation()).put("What", failure.reason());
    }
    return ConsulJson.respond(409, json);
  }
}
